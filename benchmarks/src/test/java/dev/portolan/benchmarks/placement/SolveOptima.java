package dev.portolan.benchmarks.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.rebalance.Value;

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
 * A tool that solves the seeds missing from {@code optima.tsv}. It runs only when selected by name, takes a minute per hard seed, and can be interrupted and resumed. Seeds without a solution are omitted.
 */
class SolveOptima {
    private static final Path FILE =
            Path.of("src/main/resources/dev/portolan/benchmarks/placement/optima.tsv");
    private static final int SEEDS = 220;
    private static final Duration LIMIT =
            Duration.ofSeconds(Integer.getInteger("portolan.seconds", 60));

    @Test
    void keepsWhatTheSolverFinds() throws IOException {
        List<String> comments = new ArrayList<>();
        Map<Long, String> known = new TreeMap<>();
        for (String line : Files.readAllLines(FILE)) {
            if (line.startsWith("#")) {
                comments.add(line);
            } else {
                known.put(Long.parseLong(line.substring(0, line.indexOf('\t'))), line);
            }
        }
        for (long seed = 1; seed <= SEEDS; seed++) {
            if (!known.containsKey(seed)) {
                solve(seed).ifPresent(line -> known.put(line.seed(), line.text()));
                Files.write(
                        FILE, Stream.concat(comments.stream(), known.values().stream()).toList());
            }
        }
    }

    private record Line(long seed, String text) {}

    private static Optional<Line> solve(long seed) {
        SeededFederation federation = SeededFederation.of(seed, 0);
        Quality quality = new Quality(federation);
        long begin = System.nanoTime();
        Optional<Solver.Solution> solution = Solver.solve(federation, quality.objective(), LIMIT);
        double seconds = (System.nanoTime() - begin) / 1e9;
        return solution.map(found -> {
            Value value = found.value();
            assertThat(value.unplaced() + value.broken()).as("seed " + seed).isZero();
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
