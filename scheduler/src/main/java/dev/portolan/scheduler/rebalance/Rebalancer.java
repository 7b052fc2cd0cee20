package dev.portolan.scheduler.rebalance;

import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.rebalance.Budget;
import dev.portolan.model.rebalance.Move;
import dev.portolan.model.rebalance.MoveProposer;
import dev.portolan.model.rebalance.Proposal;
import dev.portolan.model.rebalance.Value;
import dev.portolan.scheduler.Profile;

import java.time.Instant;
import java.util.List;

/**
 * Optimizes the placement of all workloads together, and proposes the moves whose gain exceeds their cost. Workloads with protected volumes stay with their primary.
 * 
 * <p>Deterministic: the search counts steps instead of reading a clock. Memory grows with workloads times clusters.
 */
public final class Rebalancer implements MoveProposer {
    private static final long SEED = 1;
    private static final long STEPS = 300_000;

    private final Profile profile;
    private final long seed;
    private final long steps;

    /**
 * @param steps the number of moves to try
 */
    public Rebalancer(Profile profile, long seed, long steps) {
        this.profile = profile;
        this.seed = seed;
        this.steps = steps;
    }

    /**
 * Returns a rebalancer whose search takes a second or two on a typical federation.
 */
    public static Rebalancer standard() {
        return new Rebalancer(Profile.standard(), SEED, STEPS);
    }

    @Override
    public Proposal propose(
            FleetView view, List<PlacementRequest> requests, Budget budget, Instant now) {
        Objective objective = Objective.of(profile, view, requests, now);
        int[][] start = Layout.current(objective);
        Layout layout = new Layout(objective, start, true);
        new LocalSearch(layout, start.length, view.members().size(), seed, steps).run();
        List<List<Move>> waves =
                new Waves(objective, start, layout, budget, c -> view.members().get(c).name())
                        .plan();
        Value before = objective.value();
        Value after = before;
        for (List<Move> wave : waves) {
            for (Move move : wave) {
                after = after.minus(move.gain());
            }
        }
        return new Proposal(before, after, waves);
    }
}
