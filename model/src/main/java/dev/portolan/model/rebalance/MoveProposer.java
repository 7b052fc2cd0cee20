package dev.portolan.model.rebalance;

import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;

import java.time.Instant;
import java.util.List;

/**
 * The rebalancing algorithm, which searches all workloads together for moves whose gain exceeds
 * their cost. It is a pure function and may take seconds.
 */
@FunctionalInterface
public interface MoveProposer {
    /**
     * Returns the worthwhile moves within a budget.
     *
     * @param requests the workloads that may move, with their current placements
     */
    RebalanceProposal propose(
            FleetView view, List<PlacementRequest> requests, RebalanceBudget budget, Instant now);
}
