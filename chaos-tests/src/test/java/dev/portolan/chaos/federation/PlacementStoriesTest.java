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

/** Plays random stories about placement, with the options of {@link RandomStoriesTest}. */
@Tag("seeded")
final class PlacementStoriesTest {
    @TempDir private Path directory;

    @Test
    @Tag("slow")
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void keepsTheInvariants() {
        List<String> failures = new ArrayList<>();
        for (long seed : Seeds.of(2, Duration.ofMinutes(5))) {
            Story story = play(seed);
            if (story.violation().isPresent()) {
                failures.add(
                        Boolean.getBoolean("portolan.shrink")
                                ? story.shrink(acts -> Story.ofPlacement(seed, directory, acts))
                                        .toString()
                                : story.summary());
            }
        }
        assertThat(failures).as("to replay one: -D%s=N", Seeds.SINGLE_SEED_PROPERTY).isEmpty();
    }

    @Test
    @Tag("long")
    void theSeedDeterminesTheHistory() {
        assertThat(play(1).digest()).isEqualTo(play(1).digest()).isNotEqualTo(play(2).digest());
    }

    private Story play(long seed) {
        return Story.ofPlacement(seed, directory, RandomPlacementActs.of(seed));
    }
}
