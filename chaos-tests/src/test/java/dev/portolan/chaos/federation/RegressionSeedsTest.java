package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;

/** Replays the random stories that have found a fault which no scripted story covers. */
@Tag("long")
final class RegressionSeedsTest {
    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "2541, a deleted application blocks no resume",
        "2987, a copy that was stopped after a restore starts again",
        "4086, a Restore that a backup has caught halfway ends",
        "4262, a revision of an unnoticed rollback bars no update",
        "5071, protection that ends after a rollback can start again",
        "7218, a cause outlasts a stalled watch",
        "8358, a move without any snapshot does not block the end of protection",
    })
    void keepsTheInvariants(long seed, String expectation, @TempDir Path directory) {
        assertThat(Story.random(seed, directory).violation()).as(expectation).isEmpty();
    }
}
