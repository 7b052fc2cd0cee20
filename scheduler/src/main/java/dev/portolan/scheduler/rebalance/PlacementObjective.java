package dev.portolan.scheduler.rebalance;

import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.rebalance.ObjectiveValue;
import dev.portolan.scheduler.SchedulerProfile;
import dev.portolan.scheduler.fleet.FleetIndex;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.time.Instant;
import java.util.List;

/**
 * The function that {@link Rebalancer} minimizes over all workloads: first unplaced replicas, then
 * rule violations, then cost. The scheduler's weighted scores are the marginal cost of one replica
 * in this function, so tests can compare both with the optimum.
 *
 * <p>Duplicated and fixed-weight workloads consume capacity but are not optimized. Service
 * locations are treated as fixed. Capacity is modelled by cluster totals and node sizes;
 * fragmentation is checked only when a move is executed. Immutable.
 */
public final class PlacementObjective {
    private final List<WorkloadDemand> demands;
    private final ClusterSupply supply;

    private PlacementObjective(List<WorkloadDemand> demands, ClusterSupply supply) {
        this.demands = demands;
        this.supply = supply;
    }

    /**
     * @param requests the workloads and their current placements; the ones that cannot be
     *     rebalanced are skipped
     */
    public static PlacementObjective of(
            SchedulerProfile profile,
            FleetView view,
            List<PlacementRequest> requests,
            Instant now) {
        FleetIndex fleet = new FleetIndex(view.members());
        List<WorkloadDemand> demands =
                requests.stream()
                        .filter(WorkloadDemand::isRebalanceable)
                        .map(request ->
                                new WorkloadDemand(
                                        profile, new SchedulingContext(fleet, view, request, now)))
                        .toList();
        return new PlacementObjective(demands, ClusterSupply.of(view, demands));
    }

    /** Returns the workloads that can be rebalanced, in input order. */
    public List<WorkloadDemand> demands() {
        return demands;
    }

    public ClusterSupply supply() {
        return supply;
    }

    /** Evaluates the current placement. */
    public ObjectiveValue value() {
        return new ReplicaLayout(this).value();
    }

    /**
     * Evaluates a hypothetical placement.
     *
     * @param shares replicas by workload and cluster, in the order of {@link #demands}
     */
    public ObjectiveValue value(int[][] shares) {
        return new ReplicaLayout(this, shares).value();
    }
}
