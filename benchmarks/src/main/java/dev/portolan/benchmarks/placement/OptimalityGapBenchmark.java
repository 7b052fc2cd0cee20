package dev.portolan.benchmarks.placement;

import dev.portolan.benchmarks.ResultRow;
import dev.portolan.model.rebalance.ObjectiveValue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * A benchmark of the cost gap between the optimum and the placements of the scheduler and the
 * rebalancer. The problems are small generated federations that a mixed-integer solver has solved
 * in advance. Cost is the objective that the rebalancer minimizes.
 *
 * <p>The gap is relative to the solver's lower bound, so it is never understated. Placements with a
 * violated constraint or an unplaced replica have no comparable cost, and are counted separately.
 */
final class OptimalityGapBenchmark {
    private static final long REBALANCE_STEPS = 300_000;
    private static final int QUICK_FEDERATIONS = 5;

    private final String stage;
    private final DoubleSummaryStatistics gapPercents = new DoubleSummaryStatistics();
    private int infeasibleCount;

    private OptimalityGapBenchmark(String stage) {
        this.stage = stage;
    }

    static List<ResultRow> measure(boolean quick) throws IOException {
        List<RecordedOptimum> optima = RecordedOptimum.loadAll();
        OptimalityGapBenchmark greedy = new OptimalityGapBenchmark("as it is first placed");
        OptimalityGapBenchmark rebalanced =
                new OptimalityGapBenchmark("after rebalance, moves being free");
        for (RecordedOptimum optimum : quick ? optima.subList(0, QUICK_FEDERATIONS) : optima) {
            PlacementQualityEvaluator evaluator =
                    new PlacementQualityEvaluator(SeededFederation.of(optimum.seed(), 0));
            int[][] placed = evaluator.placeGreedily();
            greedy.add(evaluator.objective().value(placed), optimum);
            rebalanced.add(evaluator.rebalance(placed, REBALANCE_STEPS).after(), optimum);
        }
        List<ResultRow> rows = new ArrayList<>(greedy.rows(2, 10));
        rows.addAll(rebalanced.rows(0.5, 10));
        return rows;
    }

    private void add(ObjectiveValue value, RecordedOptimum optimum) {
        if (value.unplaced() > 0 || value.violations() > 0) {
            infeasibleCount++;
        } else {
            gapPercents.accept(100 * (value.cost() / optimum.bound() - 1));
        }
    }

    private List<ResultRow> rows(double meanGoal, double worstGoal) {
        double worst = gapPercents.getCount() == 0 ? 0 : gapPercents.getMax();
        String label =
                "cost above the optimum of %d federations, %s, "
                        .formatted(gapPercents.getCount() + infeasibleCount, stage);
        return List.of(
                ResultRow.atMost(label + "mean", gapPercents.getAverage(), "%", meanGoal),
                ResultRow.atMost(label + "worst", worst, "%", worstGoal),
                ResultRow.atMost(
                        "of them with a broken rule or an unplaced replica, " + stage,
                        infeasibleCount,
                        "",
                        0));
    }
}
