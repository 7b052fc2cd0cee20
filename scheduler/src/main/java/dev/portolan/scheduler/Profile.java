package dev.portolan.scheduler;

import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.scheduler.divide.ByCapacity;
import dev.portolan.scheduler.divide.ByWeight;
import dev.portolan.scheduler.divide.Division;
import dev.portolan.scheduler.divide.Evenly;
import dev.portolan.scheduler.divide.Packed;
import dev.portolan.scheduler.filter.AffinityFilter;
import dev.portolan.scheduler.filter.ApiFilter;
import dev.portolan.scheduler.filter.CapacityFilter;
import dev.portolan.scheduler.filter.Filter;
import dev.portolan.scheduler.filter.LatencyFilter;
import dev.portolan.scheduler.filter.NodeFilter;
import dev.portolan.scheduler.filter.PendingFilter;
import dev.portolan.scheduler.filter.PermissionFilter;
import dev.portolan.scheduler.filter.PluginFilter;
import dev.portolan.scheduler.filter.PrimaryFilter;
import dev.portolan.scheduler.filter.QuotaFilter;
import dev.portolan.scheduler.filter.ReadinessFilter;
import dev.portolan.scheduler.filter.StartedJobFilter;
import dev.portolan.scheduler.filter.StorageClassFilter;
import dev.portolan.scheduler.filter.TaintFilter;
import dev.portolan.scheduler.filter.VolumeAffinityFilter;
import dev.portolan.scheduler.filter.WorkloadAffinityFilter;
import dev.portolan.scheduler.filter.WorkloadAntiAffinityFilter;
import dev.portolan.scheduler.score.ClientLatency;
import dev.portolan.scheduler.score.FreeCapacity;
import dev.portolan.scheduler.score.PluginScore;
import dev.portolan.scheduler.score.Rate;
import dev.portolan.scheduler.score.Score;
import dev.portolan.scheduler.score.ServiceLatency;
import dev.portolan.scheduler.score.Stability;
import dev.portolan.scheduler.score.StorageAffinity;
import dev.portolan.scheduler.score.WorkloadPreference;

import java.util.List;
import java.util.Map;

/**
 * The filters, scorers and division strategies that a scheduler runs, like a kube-scheduler profile. Register new ones in {@link #standard}.
 * @param filters in evaluation order; of equally strict rejections, the first is reported
 * @param scores in the order in which explanations list them
 * @param divisions a strategy for every division that a policy can name
 */
public record Profile(
        List<Filter> filters, List<Score> scores, Map<ReplicaRule.Division, Division> divisions) {
    public Profile {
        filters = List.copyOf(filters);
        scores = List.copyOf(scores);
        divisions = Map.copyOf(divisions);
        for (ReplicaRule.Division division : ReplicaRule.Division.values()) {
            if (!divisions.containsKey(division)) {
                throw new IllegalArgumentException("the profile has no division strategy for " + division);
            }
        }
    }

    /**
 * Returns the built-in profile. Cheap filters come first.
 */
    public static Profile standard() {
        return new Profile(
                List.of(
                        new PermissionFilter(),
                        new AffinityFilter(),
                        new TaintFilter(),
                        new ReadinessFilter(),
                        new WorkloadAffinityFilter(),
                        new WorkloadAntiAffinityFilter(),
                        new PrimaryFilter(),
                        new ApiFilter(),
                        new NodeFilter(),
                        new StorageClassFilter(),
                        new LatencyFilter(),
                        new PluginFilter(),
                        new PendingFilter(),
                        new StartedJobFilter(),
                        new QuotaFilter(),
                        new CapacityFilter(),
                        new VolumeAffinityFilter()),
                List.of(
                        new FreeCapacity(),
                        new ClientLatency(),
                        new ServiceLatency(),
                        new StorageAffinity(),
                        new WorkloadPreference(),
                        new PluginScore(),
                        Rate.cost(),
                        Rate.carbon(),
                        new Stability()),
                Map.of(
                        ReplicaRule.Division.Weighted, new ByWeight(),
                        ReplicaRule.Division.Capacity, new ByCapacity(),
                        ReplicaRule.Division.Pack, new Packed(),
                        ReplicaRule.Division.Even, new Evenly()));
    }
}
