package dev.portolan.benchmarks.placement;

import dev.portolan.benchmarks.Area;
import dev.portolan.benchmarks.Row;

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
 * The suite {@code portolan bench placement}: decision latency, bulk placement, the scheduling loop, and the gap to the optimum.
 */
public final class PlacementArea implements Area {
    private static final double P50_MICROS = 200;
    private static final double P99_MICROS = 1_000;

    @Override
    public String name() {
        return "placement";
    }

    @Override
    public List<Row> run(boolean quick) throws Exception {
        Map<Integer, Statistics> decisions = decisions(quick);
        List<Row> rows = new ArrayList<>();
        String what = "one decision, 1,000 clusters × 10 node shapes, spread + latency + storage, ";
        rows.add(
                Row.of(
                        what + "p50",
                        micros(decisions, 1_000, 50),
                        "µs",
                        new Row.Goal.AtMost(P50_MICROS)));
        rows.add(
                Row.of(
                        what + "p99",
                        micros(decisions, 1_000, 99),
                        "µs",
                        new Row.Goal.AtMost(P99_MICROS)));
        rows.add(
                Row.of(
                        "one decision, 10,000 clusters beside 100, for each cluster",
                        micros(decisions, 10_000, 50) / micros(decisions, 100, 50) / 100,
                        "x",
                        new Row.Goal.AtMost(1)));
        rows.add(WholeFederation.measure(quick));
        rows.addAll(CommittedPlacements.measure(quick));
        rows.addAll(CommittedPlacements.measureMemory(quick));
        rows.addAll(BesideOptima.measure(quick));
        return rows;
    }

    private static double micros(
            Map<Integer, Statistics> decisions, int clusters, double percentile) {
        return Objects.requireNonNull(decisions.get(clusters)).getPercentile(percentile);
    }

    /**
 * Runs {@link DecisionBenchmark}, and returns its latency statistics by number of clusters.
 */
    private static Map<Integer, Statistics> decisions(boolean quick) throws RunnerException {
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
