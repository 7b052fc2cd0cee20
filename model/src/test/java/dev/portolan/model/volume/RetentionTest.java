package dev.portolan.model.volume;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

class RetentionTest {
    private static final List<Instant> TIMES =
            Stream.of(
                            "03T10:30",
                            "03T10:20",
                            "03T10:10",
                            "03T09:50",
                            "03T09:40",
                            "03T02:00",
                            "01T23:00",
                            "01T22:00")
                    .map(time -> Instant.parse("2026-01-" + time + ":00Z"))
                    .toList();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"0|0|0|{0, 1}", "1|3|0|{0, 3, 5}", "1|0|7|{0, 6, 7}", "3|2|2|{0, 1, 2, 3, 6}"})
    void keepsTheNewestAndTheLastOfEachHourAndDay(int latest, int hourly, int daily, String kept) {
        assertThat(new Retention(latest, hourly, daily).select(TIMES)).hasToString(kept);
    }

    @Test
    void theDefaultAlwaysReachesBackADayOrToTheFirstSnapshot() {
        Instant first = Instant.parse("2026-01-01T10:17:00Z");
        List<Instant> kept = new ArrayList<>();
        for (int minutes = 0; minutes < 10 * 24 * 60; minutes += 5) {
            Instant now = first.plus(Duration.ofMinutes(minutes));
            kept.addFirst(now);
            kept.retainAll(Retention.DEFAULT.select(kept).stream().mapToObj(kept::get).toList());

            assertThat(kept).hasSizeLessThanOrEqualTo(14);
            assertThat(kept.getLast())
                    .isBeforeOrEqualTo(minutes < 24 * 60 ? first : now.minus(Duration.ofDays(1)));
        }
    }

    @Test
    void theDefaultUndoesAMistakeThatIsNoticedWithinMinutesAtTheCostOfOneMinute() {
        Instant mistake = Instant.parse("2026-01-01T10:47:58Z");
        List<Instant> kept = new ArrayList<>();
        for (Instant now = mistake.minusSeconds(1800);
                now.isBefore(mistake.plusSeconds(480));
                now = now.plusSeconds(3)) {
            kept.addFirst(now);
            kept.retainAll(Retention.DEFAULT.select(kept).stream().mapToObj(kept::get).toList());
        }

        assertThat(kept.stream().filter(mistake::isAfter).findFirst().orElseThrow())
                .isAfter(mistake.minusSeconds(64));
    }
}
