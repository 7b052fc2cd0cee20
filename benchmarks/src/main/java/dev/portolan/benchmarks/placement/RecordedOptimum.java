package dev.portolan.benchmarks.placement;

import com.google.common.io.Resources;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The lowest known cost of placing all replicas of a {@link SeededFederation} without violating a
 * constraint. A solver computed it once, and {@code optima.tsv} stores it.
 *
 * @param cost the cost of the best solution found
 * @param bound a proven lower bound; within 0.01 % of the cost if the solver finished
 * @param seconds the solver's running time
 */
public record RecordedOptimum(long seed, double cost, double bound, double seconds) {
    /** Loads all recorded optima, in seed order. */
    public static List<RecordedOptimum> loadAll() throws IOException {
        var resource = Resources.getResource(RecordedOptimum.class, "optima.tsv");
        return Resources.readLines(resource, StandardCharsets.UTF_8).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("\t", -1))
                .map(columns ->
                        new RecordedOptimum(
                                Long.parseLong(columns[0]),
                                Double.parseDouble(columns[1]),
                                Double.parseDouble(columns[2]),
                                Double.parseDouble(columns[3])))
                .toList();
    }
}
