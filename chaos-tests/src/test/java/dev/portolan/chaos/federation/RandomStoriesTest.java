package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;

import dev.portolan.model.simulation.GitCommit;
import dev.portolan.model.simulation.Seeds;
import dev.portolan.model.simulation.TsvFile;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Plays random stories on all cores. {@code -Dportolan.shrink=true} reduces each one that fails.
 * {@code -Dportolan.results=FILE} records each batch of seeds, and skips those whose latest run
 * passed.
 */
@Tag("seeded")
@Tag("long")
final class RandomStoriesTest {
    private static final int BATCH_SIZE = 50;

    @TempDir private Path directory;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void keepsTheInvariants() throws IOException, InterruptedException {
        var results =
                new TsvFile(
                        Path.of("..")
                                .resolve(
                                        System.getProperty(
                                                "portolan.results", directory + "/results.tsv")),
                        "seeds\toutcome\tcommit\tfindings");
        Map<String, String> recorded = new HashMap<>();
        results.rows().forEach(row -> recorded.put(row.get(0), row.get(3)));
        String commit = GitCommit.describe();
        List<String> failures = new ArrayList<>();

        for (List<Long> batch :
                Iterables.partition(Seeds.of(10, Duration.ofMinutes(5)), BATCH_SIZE)) {
            String range = batch.getFirst() + "-" + batch.getLast();
            String earlier = recorded.get(range);
            List<Long> open =
                    batch.stream()
                            .filter(seed ->
                                    earlier == null || earlier.contains("seed " + seed + ","))
                            .toList();
            if (!open.isEmpty()) {
                List<String> findings =
                        open.parallelStream()
                                .map(this::failureOf)
                                .flatMap(Optional::stream)
                                .toList();
                results.append(
                        List.of(
                                range,
                                findings.isEmpty() ? "ok" : "BROKEN",
                                commit,
                                String.join("; ", findings)));
                failures.addAll(findings);
            }
        }

        assertThat(failures).as("to replay one: -D%s=N", Seeds.SINGLE_SEED_PROPERTY).isEmpty();
    }

    private Optional<String> failureOf(long seed) {
        Path volumes = directory.resolve("seed-" + seed);
        Story story = Story.random(seed, volumes);
        System.out.println(story.summary());
        if (story.violation().isPresent() && Boolean.getBoolean("portolan.shrink")) {
            System.out.println(story.shrink(acts -> Story.of(seed, volumes, acts)));
        }
        return story.violation().map(_ -> story.summary());
    }

    @Test
    void replaysAStoryExactly() {
        Story story = Story.random(1, directory);

        assertThat(Story.of(1, directory, story.acts()).summary()).isEqualTo(story.summary());
    }
}
