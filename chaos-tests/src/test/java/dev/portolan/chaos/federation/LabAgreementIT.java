package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.base.Throwables;
import com.google.common.collect.Streams;

import dev.portolan.model.fixture.LabLayout;
import dev.portolan.model.simulation.GitCommit;
import dev.portolan.model.simulation.Seeds;
import dev.portolan.model.simulation.TsvFile;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Plays the simulation's random histories on the lab that {@code scripts/replay-story} has started.
 * It records each, and skips those that have agreed before.
 */
@Tag("lab")
@Tag("long")
@Tag("replay")
final class LabAgreementIT {
    private static final int RANDOM_ACTS = Integer.getInteger("portolan.e2e.acts", 12);
    private static final String AGREES = "agrees";
    private static final TsvFile RESULTS =
            new TsvFile(
                    Path.of(System.getProperty("portolan.e2e.results", "results/replay.tsv")),
                    "seed\tengine\trandom_acts\tacts\trestores\tseconds\tcommit\tkinds\tresult");

    static Stream<Long> seeds() throws IOException {
        Map<List<String>, String> latest = new HashMap<>();
        RESULTS.rows().forEach(row -> latest.put(row.subList(0, 3), row.getLast()));
        String engine = engine();
        return Streams.stream(Seeds.of(30, Duration.ZERO))
                .filter(seed ->
                        !AGREES.equals(
                                latest.get(
                                        List.of(
                                                seed.toString(),
                                                engine,
                                                Integer.toString(RANDOM_ACTS)))));
    }

    private static String engine() throws IOException {
        assertThat(LabLayout.HOME).as("the lab of scripts/replay-story").exists();
        return Files.readString(LabLayout.HOME.resolve("settings")).contains("control.engine=etcd")
                ? "etcd"
                : "embedded";
    }

    @ParameterizedTest(name = "seed {0}", allowZeroInvocations = true)
    @MethodSource("seeds")
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void theLabDoesWhatTheSimulationDoes(long seed, @TempDir Path directory) throws Exception {
        String commit = GitCommit.describe();
        Stopwatch time = Stopwatch.createStarted();
        List<PacedHistory.Step> steps = List.of();
        String result = AGREES;
        try (var lab = new LabReplay(directory)) {
            CompletableFuture<Void> reset = CompletableFuture.runAsync(lab::reset);
            try {
                steps = PacedHistory.simulate(seed, RANDOM_ACTS, directory);
            } finally {
                reset.join();
            }
            lab.play(steps);
        } catch (Throwable failure) {
            result = Throwables.getRootCause(failure).toString();
            throw failure;
        } finally {
            RESULTS.append(
                    List.of(
                            seed,
                            engine(),
                            RANDOM_ACTS,
                            steps.size(),
                            PacedHistory.restores(steps),
                            time.elapsed().toSeconds(),
                            commit,
                            String.join(",", PacedHistory.kinds(steps)),
                            result));
        }
    }
}
