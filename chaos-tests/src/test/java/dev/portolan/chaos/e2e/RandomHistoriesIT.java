package dev.portolan.chaos.e2e;

import com.google.common.collect.Streams;

import dev.portolan.model.resource.Document;
import dev.portolan.model.simulation.Seeds;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;

/**
 * Plays a {@link RandomHistory} for each seed, on generated and on published manifests. {@code
 * -Dportolan.seeds=250} plays 500 histories.
 */
@EndToEnd
@Tag("long")
class RandomHistoriesIT {
    /** A history mostly waits for pods, so several run at once. */
    @AutoClose private final ExecutorService players = Executors.newFixedThreadPool(6);

    private final LabFederation federation;

    RandomHistoriesIT(LabFederation federation) {
        this.federation = federation;
    }

    @TestFactory
    List<DynamicTest> generatedManifests(@TempDir Path charts) {
        return histories(RandomManifests.KINDS, RandomManifests::of, charts);
    }

    @TestFactory
    List<DynamicTest> publishedManifests(@TempDir Path charts) throws IOException {
        return histories(RandomManifests.published(), RandomManifests::vary, charts);
    }

    private <T> List<DynamicTest> histories(
            List<T> subjects, BiFunction<RandomManifests, T, Document> version, Path charts) {
        return Streams.stream(Seeds.of(36, Duration.ZERO))
                .map(seed -> {
                    var choices = new RandomManifests(new Random(seed * 7919));
                    T subject = subjects.get(Math.floorMod(seed * 7919, subjects.size()));
                    var history =
                            new RandomHistory(
                                    choices,
                                    () -> version.apply(choices, subject),
                                    charts.resolve("seed-" + seed));
                    Future<?> played = players.submit(() -> history.play(federation));
                    return DynamicTest.dynamicTest("seed " + seed, played::get);
                })
                .toList();
    }
}
