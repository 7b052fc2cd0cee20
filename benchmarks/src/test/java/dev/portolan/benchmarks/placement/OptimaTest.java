package dev.portolan.benchmarks.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.rebalance.ObjectiveValue;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Checks that the recorded optima, the baseline of the placement quality benchmark, still match the
 * problem generator and the cost function. Only the problems that were fastest to solve are solved
 * again. A rebalancer result below a recorded lower bound would prove that bound wrong.
 */
class OptimaTest {
    private static final int CHECKED_SEEDS = 3;
    private static final long REBALANCE_STEPS = 100_000;

    @Test
    void solverReproducesRecordedOptimaAndRebalancerNeverBeatsTheirBound() throws IOException {
        List<RecordedOptimum> easiest =
                RecordedOptimum.loadAll().stream()
                        .sorted(Comparator.comparingDouble(RecordedOptimum::seconds))
                        .limit(CHECKED_SEEDS)
                        .toList();
        assertThat(easiest).hasSize(CHECKED_SEEDS);
        for (RecordedOptimum optimum : easiest) {
            String seed = "seed " + optimum.seed();
            SeededFederation federation = SeededFederation.of(optimum.seed(), 0);
            PlacementQualityEvaluator evaluator = new PlacementQualityEvaluator(federation);

            MipPlacementSolver.Solution solution =
                    MipPlacementSolver.solve(
                                    federation, evaluator.objective(), Duration.ofSeconds(60))
                            .orElseThrow(() -> new AssertionError(seed + " has no solution"));
            ObjectiveValue solved = solution.value();
            ObjectiveValue rebalanced =
                    evaluator.rebalance(evaluator.placeGreedily(), REBALANCE_STEPS).after();

            assertThat(solved.unplaced() + solved.violations()).as(seed).isZero();
            assertThat(solved.cost())
                    .as(seed)
                    .isBetween(optimum.bound() - 0.01, optimum.cost() * 1.001);
            assertThat(rebalanced.isBetterThan(new ObjectiveValue(0, 0, optimum.bound() - 0.01)))
                    .as(seed)
                    .isFalse();
        }
    }
}
