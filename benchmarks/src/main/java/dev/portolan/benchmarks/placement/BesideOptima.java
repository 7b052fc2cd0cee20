package dev.portolan.benchmarks.placement;

import dev.portolan.benchmarks.Row;
import dev.portolan.model.rebalance.Value;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A benchmark of the cost gap between the optimum and the placements of the scheduler and the rebalancer.
 * 
 * <p>The gap is relative to the solver's lower bound, so it is never understated. Placements with a violated constraint or an unplaced replica have no comparable cost, and are counted separately.
 */
final class BesideOptima {
    private static final long STEPS = 300_000;
    private static final int QUICK = 20;

    private final String who;
    private final List<Double> gaps = new ArrayList<>();
    private int lacking;

    private BesideOptima(String who) {
        this.who = who;
    }

    static List<Row> measure(boolean quick) throws IOException {
        List<Optimum> optima = Optimum.all();
        BesideOptima greedy = new BesideOptima("as it is first placed");
        BesideOptima rebalanced = new BesideOptima("after rebalance, moves being free");
        for (Optimum optimum : quick ? optima.subList(0, QUICK) : optima) {
            Quality quality = new Quality(SeededFederation.of(optimum.seed(), 0));
            int[][] placed = quality.greedy();
            greedy.add(quality.objective().value(placed), optimum);
            rebalanced.add(quality.rebalance(placed, STEPS).after(), optimum);
        }
        List<Row> rows = new ArrayList<>(greedy.rows(2, 10));
        rows.addAll(rebalanced.rows(0.5, 10));
        return rows;
    }

    private void add(Value value, Optimum optimum) {
        if (value.unplaced() > 0 || value.broken() > 0) {
            lacking++;
        } else {
            gaps.add(100 * (value.cost() / optimum.bound() - 1));
        }
    }

    private List<Row> rows(double mean, double worst) {
        String what =
                "cost above the optimum of %d federations, %s, "
                        .formatted(gaps.size() + lacking, who);
        return List.of(
                Row.of(
                        what + "mean",
                        gaps.stream().mapToDouble(gap -> gap).average().orElse(0),
                        "%",
                        new Row.Goal.AtMost(mean)),
                Row.of(
                        what + "worst",
                        gaps.stream().mapToDouble(gap -> gap).max().orElse(0),
                        "%",
                        new Row.Goal.AtMost(worst)),
                Row.of(
                        "of them with a broken rule or an unplaced replica, " + who,
                        lacking,
                        "",
                        new Row.Goal.AtMost(0)));
    }
}
