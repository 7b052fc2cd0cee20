package dev.portolan.scheduler.rebalance;

import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.rebalance.Value;
import dev.portolan.scheduler.Profile;
import dev.portolan.scheduler.fleet.Fleet;
import dev.portolan.scheduler.fleet.Scene;

import java.time.Instant;
import java.util.List;

/**
 * The function that {@link Rebalancer} minimizes over all workloads: first unplaced replicas, then rule violations, then cost. The scheduler's weighted scores are the marginal cost of one replica in this function, so tests can compare both with the optimum.
 * 
 * <p>Duplicated and fixed-weight workloads consume capacity but are not optimized. Service locations are treated as fixed. Capacity is modelled by cluster totals and node sizes; fragmentation is checked only when a move is executed. Immutable.
 */
public final class Objective {
    private final List<Demand> demands;
    private final Supply supply;

    private Objective(List<Demand> demands, Supply supply) {
        this.demands = demands;
        this.supply = supply;
    }

    /**
 * @param requests the workloads and their current placements; the ones that cannot be rebalanced are skipped
 */
    public static Objective of(
            Profile profile, FleetView view, List<PlacementRequest> requests, Instant now) {
        Fleet fleet = new Fleet(view.members());
        List<Demand> demands =
                requests.stream()
                        .filter(Demand::isFree)
                        .map(request -> Demand.of(profile, new Scene(fleet, view, request, now)))
                        .toList();
        return new Objective(demands, Supply.of(view, demands));
    }

    /**
 * Returns the workloads that can be rebalanced, in input order.
 */
    public List<Demand> demands() {
        return demands;
    }

    public Supply supply() {
        return supply;
    }

    /**
 * Evaluates the current placement.
 */
    public Value value() {
        return new Layout(this).value();
    }

    /**
 * Evaluates a hypothetical placement.
 * @param shares replicas by workload and cluster, in the order of {@link #demands}
 */
    public Value value(int[][] shares) {
        return new Layout(this, shares).value();
    }
}
