package dev.portolan.benchmarks.placement;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ResultRow;

import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import org.openjdk.jmh.util.Statistics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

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
    public List<ResultRow> run(boolean quick) throws Exception {
        Map<Integer, Statistics> decisions = measureDecisions(quick);
        List<ResultRow> rows = new ArrayList<>();
        String label =
                "one decision, 1,000 clusters × 10 node shapes, spread + latency + storage, ";
        rows.add(
                ResultRow.of(
                        label + "p50",
                        percentileMicros(decisions, 1_000, 50),
                        "µs",
                        new ResultRow.Goal.AtMost(GOAL_P50_MICROS)));
        rows.add(
                ResultRow.of(
                        label + "p99",
                        percentileMicros(decisions, 1_000, 99),
                        "µs",
                        new ResultRow.Goal.AtMost(GOAL_P99_MICROS)));
        rows.add(
                ResultRow.of(
                        "one decision, 10,000 clusters beside 100, for each cluster",
                        percentileMicros(decisions, 10_000, 50)
                                / percentileMicros(decisions, 100, 50)
                                / 100,
                        "x",
                        new ResultRow.Goal.AtMost(1)));
        rows.add(BulkPlacementBenchmark.measure(quick));
        rows.addAll(SchedulingLoopBenchmark.measure(quick));
        rows.addAll(SchedulingLoopBenchmark.measureMemory(quick));
        rows.addAll(OptimalityGapBenchmark.measure(quick));
        return rows;
    }

    private static double percentileMicros(
            Map<Integer, Statistics> decisions, int clusters, double percentile) {
        return Objects.requireNonNull(decisions.get(clusters)).getPercentile(percentile);
    }

    /** Runs {@link DecisionBenchmark}, and returns its latency statistics by number of clusters. */
    private static Map<Integer, Statistics> measureDecisions(boolean quick) throws RunnerException {
        var options =
                new OptionsBuilder()
                        .include(DecisionBenchmark.class.getName())
                        .forks(quick ? 0 : 2)
                        .warmupIterations(quick ? 2 : 5)
                        .warmupTime(TimeValue.seconds(1))
                        .measurementIterations(quick ? 2 : 5)
                        .measurementTime(TimeValue.seconds(1))
                        .verbosity(VerboseMode.SILENT)
                        .build();
        Map<Integer, Statistics> byClusters = new HashMap<>();
        for (RunResult result : new Runner(options).run()) {
            byClusters.put(
                    Integer.valueOf(result.getParams().getParam("clusters")),
                    result.getPrimaryResult().getStatistics());
        }
        return byClusters;
    }
}
