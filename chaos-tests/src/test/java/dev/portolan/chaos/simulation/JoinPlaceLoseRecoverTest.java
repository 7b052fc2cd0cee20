package dev.portolan.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.simulation.Seeds;
import dev.portolan.scheduler.Scheduler;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the scenario with all faults, twice per seed, for as many seeds as fit in 20 s and for at
 * least 20. A failure reports its seed: {@code -Dportolan.seed=N} replays it, and {@code
 * -Dportolan.seeds=N} runs seeds 1 to N.
 */
@Tag("seeded")
@Tag("slow")
final class JoinPlaceLoseRecoverTest {
    private static final Duration TIME_BUDGET = Duration.ofMinutes(1);
    private static final int MIN_SEEDS = 20;

    @Test
    void holdsInvariantsUnderAllFaultsAndIsDeterministic() throws IOException {
        List<String> failures = new ArrayList<>();
        int decisions = 0;
        Seeds seeds = Seeds.of(MIN_SEEDS, TIME_BUDGET);
        for (long seed : seeds) {
            var secondRun = CompletableFuture.supplyAsync(() -> run(seed));
            PlacementSimulation.Outcome outcome = run(seed);
            decisions += outcome.decisions();
            if (!secondRun.join().equals(outcome)) {
                failures.add(
                        describe(
                                outcome,
                                "a second run with the same seed had a different outcome"));
            }
            outcome.violations().forEach(violation -> failures.add(describe(outcome, violation)));
        }
        writeSummary(seeds.usedCount(), decisions, failures.size());
        assertThat(failures).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {31, 52, 55})
    void holdsInvariantsForSeedsThatOnceFoundBugs(long seed) {
        assertThat(run(seed).violations()).isEmpty();
    }

    private static PlacementSimulation.Outcome run(long seed) {
        return new PlacementSimulation(Scheduler.standard(), EnabledFaults.all())
                .run(new JoinPlaceLoseRecover(), seed);
    }

    private static String describe(PlacementSimulation.Outcome outcome, String violation) {
        return "seed %d: %s (to replay: -D%s=%d)"
                .formatted(outcome.seed(), violation, Seeds.SINGLE_SEED_PROPERTY, outcome.seed());
    }

    private void writeSummary(int seeds, int decisions, int failures) throws IOException {
        Path directory = Files.createDirectories(Path.of("target", "summary"));
        Files.writeString(
                directory.resolve("simulation.txt"),
                "simulation %s: %d seeds, twice each, %d decisions, %d failures%n"
                        .formatted(new JoinPlaceLoseRecover().name(), seeds, decisions, failures));
    }
}
