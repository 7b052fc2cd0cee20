package dev.portolan.scheduler;

import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.scheduler.divide.CapacityDivision;
import dev.portolan.scheduler.divide.DivisionStrategy;
import dev.portolan.scheduler.divide.EvenDivision;
import dev.portolan.scheduler.divide.PackDivision;
import dev.portolan.scheduler.divide.WeightedDivision;
import dev.portolan.scheduler.filter.ApiFilter;
import dev.portolan.scheduler.filter.CallableFilter;
import dev.portolan.scheduler.filter.CapacityFilter;
import dev.portolan.scheduler.filter.ClusterAffinityFilter;
import dev.portolan.scheduler.filter.ClusterFilter;
import dev.portolan.scheduler.filter.LatencyFilter;
import dev.portolan.scheduler.filter.NodeFilter;
import dev.portolan.scheduler.filter.OverrideFilter;
import dev.portolan.scheduler.filter.PendingFilter;
import dev.portolan.scheduler.filter.PermissionFilter;
import dev.portolan.scheduler.filter.PluginFilter;
import dev.portolan.scheduler.filter.PodClassFilter;
import dev.portolan.scheduler.filter.PrimaryVolumeFilter;
import dev.portolan.scheduler.filter.QuotaFilter;
import dev.portolan.scheduler.filter.ReadinessFilter;
import dev.portolan.scheduler.filter.RolloutFilter;
import dev.portolan.scheduler.filter.StartedJobFilter;
import dev.portolan.scheduler.filter.StorageClassFilter;
import dev.portolan.scheduler.filter.SuspensionFilter;
import dev.portolan.scheduler.filter.TaintFilter;
import dev.portolan.scheduler.filter.TurnFilter;
import dev.portolan.scheduler.filter.VolumeAffinityFilter;
import dev.portolan.scheduler.filter.WorkloadAffinityFilter;
import dev.portolan.scheduler.filter.WorkloadAntiAffinityFilter;
import dev.portolan.scheduler.score.AlertScorer;
import dev.portolan.scheduler.score.ClientLatencyScorer;
import dev.portolan.scheduler.score.ClusterScorer;
import dev.portolan.scheduler.score.FreeCapacityScorer;
import dev.portolan.scheduler.score.PluginScorer;
import dev.portolan.scheduler.score.RateScorer;
import dev.portolan.scheduler.score.ServiceLatencyScorer;
import dev.portolan.scheduler.score.StabilityScorer;
import dev.portolan.scheduler.score.StorageAffinityScorer;
import dev.portolan.scheduler.score.WorkloadAffinityScorer;

import java.util.List;
import java.util.Map;

/**
 * The filters, scorers and division strategies that a scheduler runs, like a kube-scheduler
 * profile. Register new ones in {@link #standard}.
 *
 * @param filters in evaluation order; of equally strict rejections, the first is reported
 * @param scorers in the order in which explanations list them
 * @param divisions a strategy for every division that a policy can name, except {@code KubeFed},
 *     which knows no spread levels
 */
public record SchedulerProfile(
        List<ClusterFilter> filters,
        List<ClusterScorer> scorers,
        Map<ReplicaRule.Division, DivisionStrategy> divisions) {
    public SchedulerProfile {
        filters = List.copyOf(filters);
        scorers = List.copyOf(scorers);
        divisions = Map.copyOf(divisions);
        for (ReplicaRule.Division division : ReplicaRule.Division.values()) {
            if (division != ReplicaRule.Division.KubeFed && !divisions.containsKey(division)) {
                throw new IllegalArgumentException(
                        "the profile has no division strategy for " + division);
            }
        }
    }

    /**
     * Returns the built-in profile. Cheap filters come first. Those that follow the data come last,
     * so that a verdict shows whether the workload could run there once its data has moved.
     */
    public static SchedulerProfile standard() {
        return new SchedulerProfile(
                List.of(
                        new PermissionFilter(),
                        new ClusterAffinityFilter(),
                        new TaintFilter(),
                        new ReadinessFilter(),
                        new OverrideFilter(),
                        new SuspensionFilter(),
                        new RolloutFilter(),
                        new WorkloadAffinityFilter(),
                        new WorkloadAntiAffinityFilter(),
                        new ApiFilter(),
                        new PodClassFilter(),
                        new NodeFilter(),
                        new StorageClassFilter(),
                        new LatencyFilter(),
                        new CallableFilter(),
                        new PluginFilter(),
                        new PendingFilter(),
                        new StartedJobFilter(),
                        new QuotaFilter(),
                        new TurnFilter(),
                        new CapacityFilter(),
                        new PrimaryVolumeFilter(),
                        new VolumeAffinityFilter()),
                List.of(
                        new FreeCapacityScorer(),
                        new ClientLatencyScorer(),
                        new ServiceLatencyScorer(),
                        new StorageAffinityScorer(),
                        new WorkloadAffinityScorer(),
                        new PluginScorer(),
                        new AlertScorer(),
                        RateScorer.cost(),
                        RateScorer.carbon(),
                        new StabilityScorer()),
                Map.of(
                        ReplicaRule.Division.Weighted, new WeightedDivision(),
                        ReplicaRule.Division.Capacity, new CapacityDivision(),
                        ReplicaRule.Division.Pack, new PackDivision(),
                        ReplicaRule.Division.Even, new EvenDivision()));
    }
}
