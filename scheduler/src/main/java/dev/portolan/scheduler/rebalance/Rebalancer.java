package dev.portolan.scheduler.rebalance;

import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.rebalance.MoveProposer;
import dev.portolan.model.rebalance.ObjectiveValue;
import dev.portolan.model.rebalance.RebalanceBudget;
import dev.portolan.model.rebalance.RebalanceProposal;
import dev.portolan.model.rebalance.ReplicaMove;
import dev.portolan.scheduler.SchedulerProfile;

import java.time.Instant;
import java.util.List;

/**
 * Optimizes the placement of all workloads together, and proposes the moves whose gain exceeds
 * their cost. Workloads with protected volumes stay with their primary.
 *
 * <p>Deterministic: the search counts steps instead of reading a clock. Memory grows with workloads
 * times clusters.
 */
public final class Rebalancer implements MoveProposer {
    private static final long DEFAULT_SEED = 1;
    private static final long DEFAULT_STEPS = 300_000;

    private final SchedulerProfile profile;
    private final long seed;
    private final long steps;

    /**
     * @param steps the number of moves to try; the final descent may try as many again
     */
    public Rebalancer(SchedulerProfile profile, long seed, long steps) {
        this.profile = profile;
        this.seed = seed;
        this.steps = steps;
    }

    /** Returns a rebalancer whose search takes a second or two on a typical federation. */
    public static Rebalancer standard() {
        return new Rebalancer(SchedulerProfile.standard(), DEFAULT_SEED, DEFAULT_STEPS);
    }

    @Override
    public RebalanceProposal propose(
            FleetView view, List<PlacementRequest> requests, RebalanceBudget budget, Instant now) {
        PlacementObjective objective = PlacementObjective.of(profile, view, requests, now);
        int[][] start = ReplicaLayout.currentShares(objective);
        ReplicaLayout layout = new ReplicaLayout(objective, start, true);
        new LocalSearch(layout, start.length, view.members().size(), seed, steps).run();
        List<List<ReplicaMove>> waves =
                new MoveWavePlanner(
                                objective, start, layout, budget, c -> view.members().get(c).name())
                        .plan();
        ObjectiveValue before = objective.value();
        ObjectiveValue after = before;
        for (List<ReplicaMove> wave : waves) {
            for (ReplicaMove move : wave) {
                after = after.minus(move.gain());
            }
        }
        return new RebalanceProposal(before, after, waves);
    }
}
