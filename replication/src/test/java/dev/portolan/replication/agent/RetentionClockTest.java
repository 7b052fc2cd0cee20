package dev.portolan.replication.agent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

final class RetentionClockTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration YEAR = Duration.ofDays(365);

    @TempDir Path directory;
    private Duration elapsed = Duration.ZERO;
    private Duration error = Duration.ZERO;

    @Test
    void aJumpCountsOnlyAfterADay() {
        RetentionClock clock = start();
        error = YEAR;
        elapsed = Duration.ofHours(23);
        assertThat(clock.earliest()).isEqualTo(START.plus(elapsed));
        assertThat(clock.hasJumped()).isTrue();

        clock.saveIfDue();
        clock = start();
        elapsed = Duration.ofHours(25);
        assertThat(clock.earliest()).isEqualTo(START.plus(elapsed).plus(YEAR));
        assertThat(clock.hasJumped()).isFalse();
    }

    @Test
    void aPeriodThatStartsDuringAJumpBackIsNotCutShort() {
        RetentionClock clock = start();
        error = YEAR.negated();

        assertThat(clock.latest()).isEqualTo(START);
    }

    @Test
    void aRestartWithAWrongClockIsAJump() {
        start().saveIfDue();
        error = YEAR;
        RetentionClock restarted = start();
        assertThat(restarted.earliest()).isEqualTo(START);

        error = Duration.ofMinutes(5);
        assertThat(restarted.earliest()).isEqualTo(START.plus(error));
    }

    private RetentionClock start() {
        return new RetentionClock(
                new AgentClock(() -> elapsed.toNanos(), () -> START.plus(elapsed).plus(error)),
                directory);
    }
}
