package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.simulation.Seeds;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Plays random stories. {@code -Dportolan.shrink=true} reduces each one that fails. */
@Tag("seeded")
@Tag("long")
final class RandomStoriesTest {
    @TempDir private Path directory;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void keepsTheInvariants() {
        List<String> failures = new ArrayList<>();
        for (long seed : Seeds.of(10, Duration.ofMinutes(5))) {
            Story story = Story.random(seed, directory);
            System.out.println(story.summary());
            if (story.violation().isPresent()) {
                failures.add(story.summary());
                if (Boolean.getBoolean("portolan.shrink")) {
                    System.out.println(story.shrink(acts -> Story.of(seed, directory, acts)));
                }
            }
        }
        assertThat(failures).as("to replay one: -D%s=N", Seeds.SINGLE_SEED_PROPERTY).isEmpty();
    }

    @Test
    void replaysAStoryExactly() {
        Story story = Story.random(1, directory);

        assertThat(Story.of(1, directory, story.acts()).summary()).isEqualTo(story.summary());
    }
}
