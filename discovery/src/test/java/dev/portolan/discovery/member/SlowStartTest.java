package dev.portolan.discovery.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Tests the traffic ramp of a member that starts serving. Its share is the number of DNS answers
 * out of ten that may include it. The ramp applies only if another member is warm: it has finished
 * its own ramp, and can take the remaining clients.
 */
class SlowStartTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final SlowStart SLOW = new SlowStart(Duration.ofSeconds(30));

    /**
     * The member starts at second 100. Columns: the other member's start (empty for long ago), the
     * current second, the expected share.
     */
    @ParameterizedTest
    @CsvSource({
        ",       100,     1",
        ",        95,     1",
        ",       103,     1",
        ",       104,     2",
        ",       115,     5",
        ",       129,     9",
        ",       130,    10",
        "70,     100,     1",
        "71,     100,    10",
        "100,    100,    10",
        "200,    201,    10",
    })
    void shareRampsUpOnlyIfAnotherMemberWasWarm(Long otherStartSecond, long now, int share) {
        Optional<Instant> start = Optional.of(at(100));
        Optional<Instant> otherStart = Optional.ofNullable(otherStartSecond).map(SlowStartTest::at);

        assertThat(SLOW.shareTenths(start, List.of(start, otherStart), at(now))).isEqualTo(share);
    }

    @Test
    void nextStepIsTheTimeAtWhichTheShareGrows() {
        Optional<Instant> start = Optional.of(START);
        List<Optional<Instant>> allStarts = List.of(start, Optional.empty());
        Instant now = START;
        for (int share = 1; share < SlowStart.FULL_SHARE; share++) {
            assertThat(SLOW.shareTenths(start, allStarts, now)).isEqualTo(share);
            Instant next = SLOW.nextStep(START, now);
            assertThat(SLOW.shareTenths(start, allStarts, next.minusMillis(1))).isEqualTo(share);
            now = next;
        }
        assertThat(SLOW.shareTenths(start, allStarts, now)).isEqualTo(SlowStart.FULL_SHARE);
    }

    @Test
    void zeroDurationDisablesSlowStartAndNegativeIsRejected() {
        Optional<Instant> start = Optional.of(START);

        assertThat(SlowStart.NONE.shareTenths(start, List.of(Optional.empty()), START))
                .isEqualTo(SlowStart.FULL_SHARE);
        assertThatThrownBy(() -> new SlowStart(Duration.ofSeconds(-1)))
                .hasMessageContaining("must not be negative");
    }

    private static Instant at(long second) {
        return START.plusSeconds(second);
    }
}
