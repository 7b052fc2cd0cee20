package dev.portolan.benchmarks.placement;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.JmhRunners;
import dev.portolan.benchmarks.ResultRow;

import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.util.Statistics;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench placement}: decision latency, bulk placement, the scheduling
 * loop, and the gap to the optimum.
 */
public final class PlacementSuite implements BenchmarkSuite {
    private static final double GOAL_P50_MICROS = 200;
    private static final double GOAL_P99_MICROS = 1_000;

    @Override
    public String name() {
        return "placement";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        Map<Integer, Statistics> decisions = measureDecisions(quick);
        String label =
                "one decision, 1,000 clusters × 10 node shapes, spread + latency + storage, ";
        double p50 = percentileMicros(decisions, 1_000, 50);
        rows.accept(ResultRow.atMost(label + "p50", p50, "µs", GOAL_P50_MICROS));
        double p99 = percentileMicros(decisions, 1_000, 99);
        rows.accept(ResultRow.atMost(label + "p99", p99, "µs", GOAL_P99_MICROS));
        String scaling =
                "decision time per cluster with 10,000 clusters, as a multiple of that with"
                        + " 100";
        double ratio =
                percentileMicros(decisions, 10_000, 50)
                        / percentileMicros(decisions, 100, 50)
                        / 100;
        rows.accept(ResultRow.atMost(scaling, ratio, "x", 1));
        rows.accept(BulkPlacementBenchmark.measure(quick));
        SchedulingLoopBenchmark.measure(quick, rows);
        SchedulingLoopBenchmark.measureMemory(quick, rows);
        OptimalityGapBenchmark.measure(quick).forEach(rows);
    }

    private static double percentileMicros(
            Map<Integer, Statistics> decisions, int clusters, double percentile) {
        return Objects.requireNonNull(decisions.get(clusters)).getPercentile(percentile);
    }

    /** Runs {@link DecisionBenchmark}, and returns its latency statistics by number of clusters. */
    private static Map<Integer, Statistics> measureDecisions(boolean quick) throws RunnerException {
        Map<Integer, Statistics> byClusters = new HashMap<>();
        for (RunResult result : JmhRunners.of(DecisionBenchmark.class, quick).run()) {
            byClusters.put(
                    Integer.valueOf(result.getParams().getParam("clusters")),
                    result.getPrimaryResult().getStatistics());
        }
        return byClusters;
    }
}
