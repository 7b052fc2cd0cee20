package dev.portolan.benchmarks.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.rebalance.ObjectiveValue;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A tool that completes {@code optima.tsv}, the baseline of the placement quality benchmark. For
 * each missing seed, it generates a placement problem and records the lowest cost that a solver
 * finds. Seeds without a solution are omitted.
 *
 * <p>It runs only when selected by name, takes a minute per hard seed, and can be interrupted and
 * resumed.
 */
class SolveOptima {
    private static final Path FILE =
            Path.of("src/main/resources/dev/portolan/benchmarks/placement/optima.tsv");
    private static final int SEEDS = 220;
    private static final Duration TIME_LIMIT =
            Duration.ofSeconds(Integer.getInteger("portolan.seconds", 60));

    @Test
    void recordsMissingOptima() throws IOException {
        List<String> comments = new ArrayList<>();
        Map<Long, String> linesBySeed = new TreeMap<>();
        for (String line : Files.readAllLines(FILE)) {
            if (line.startsWith("#")) {
                comments.add(line);
            } else {
                linesBySeed.put(Long.parseLong(line.substring(0, line.indexOf('\t'))), line);
            }
        }
        for (long seed = 1; seed <= SEEDS; seed++) {
            if (!linesBySeed.containsKey(seed)) {
                solve(seed).ifPresent(line -> linesBySeed.put(line.seed(), line.text()));
                Files.write(
                        FILE,
                        Stream.concat(comments.stream(), linesBySeed.values().stream()).toList());
            }
        }
    }

    private record Line(long seed, String text) {}

    private static Optional<Line> solve(long seed) {
        SeededFederation federation = SeededFederation.of(seed, 0);
        PlacementQualityEvaluator evaluator = new PlacementQualityEvaluator(federation);
        long startNanos = System.nanoTime();
        Optional<MipPlacementSolver.Solution> solution =
                MipPlacementSolver.solve(federation, evaluator.objective(), TIME_LIMIT);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        return solution.map(found -> {
            ObjectiveValue value = found.value();
            assertThat(value.unplaced() + value.violations()).as("seed " + seed).isZero();
            return new Line(
                    seed,
                    String.format(
                            Locale.ROOT,
                            "%d\t%.3f\t%.3f\t%.1f",
                            seed,
                            value.cost(),
                            found.bound(),
                            seconds));
        });
    }
}
