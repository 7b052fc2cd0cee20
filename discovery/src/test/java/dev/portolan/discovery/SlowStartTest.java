package dev.portolan.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

class SlowStartTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final SlowStart SLOW = new SlowStart(Duration.ofSeconds(30));

    /**
 * The member starts at second 100. Columns: the other member's start (empty for long ago), the current second, the expected share.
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
    void aMemberThatBeginsAmongSettledOnesGetsMoreStepByStep(Long other, long now, int share) {
        Optional<Instant> began = Optional.of(at(100));
        Optional<Instant> others = Optional.ofNullable(other).map(SlowStartTest::at);

        assertThat(SLOW.share(began, List.of(began, others), at(now))).isEqualTo(share);
    }

    @Test
    void everyStepEndsWhereTheShareGrows() {
        Optional<Instant> began = Optional.of(START);
        List<Optional<Instant>> all = List.of(began, Optional.empty());
        Instant now = START;
        for (int share = 1; share < SlowStart.FULL; share++) {
            assertThat(SLOW.share(began, all, now)).isEqualTo(share);
            Instant next = SLOW.nextStep(START, now);
            assertThat(SLOW.share(began, all, next.minusMillis(1))).isEqualTo(share);
            now = next;
        }
        assertThat(SLOW.share(began, all, now)).isEqualTo(SlowStart.FULL);
    }

    @Test
    void withoutItEverybodyIsThereAtOnce() {
        Optional<Instant> began = Optional.of(START);

        assertThat(SlowStart.NONE.share(began, List.of(Optional.empty()), START))
                .isEqualTo(SlowStart.FULL);
        assertThatThrownBy(() -> new SlowStart(Duration.ofSeconds(-1)))
                .hasMessageContaining("must not be negative");
    }

    private static Instant at(long second) {
        return START.plusSeconds(second);
    }
}
