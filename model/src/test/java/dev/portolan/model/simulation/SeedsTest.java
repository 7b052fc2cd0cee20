package dev.portolan.model.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

final class SeedsTest {
    private static final Duration TIME_BUDGET = Duration.ofNanos(10);

    /** A fake clock that advances by 4 ns on every read. */
    private final AtomicLong clock = new AtomicLong();

    @Test
    void yieldsTheMinimumCountEvenWithoutATimeBudget() {
        assertThat(seeds(Optional.empty(), Optional.empty(), 5, Duration.ZERO))
                .containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void yieldsSeedsUntilTheTimeBudgetIsSpent() {
        assertThat(seeds(Optional.empty(), Optional.empty(), 0, TIME_BUDGET))
                .containsExactly(1L, 2L);
    }

    @Test
    void yieldsOnlyTheSeedToReplay() {
        assertThat(seeds(Optional.of(77L), Optional.of(3L), 5, TIME_BUDGET)).containsExactly(77L);
    }

    @Test
    void stopsAtTheConfiguredLastSeed() {
        assertThat(seeds(Optional.empty(), Optional.of(3L), 5, TIME_BUDGET))
                .containsExactly(1L, 2L, 3L);
    }

    @Test
    void startsAtTheConfiguredFirstSeed() {
        assertThat(seeds(Optional.empty(), Optional.of(7L), 5, 5, TIME_BUDGET))
                .containsExactly(5L, 6L, 7L);
        assertThat(seeds(Optional.empty(), Optional.empty(), 5, 2, Duration.ZERO))
                .containsExactly(5L, 6L);
    }

    private List<Long> seeds(
            Optional<Long> singleSeed, Optional<Long> lastSeed, int minCount, Duration timeBudget) {
        return seeds(singleSeed, lastSeed, 1, minCount, timeBudget);
    }

    private List<Long> seeds(
            Optional<Long> singleSeed,
            Optional<Long> lastSeed,
            long firstSeed,
            int minCount,
            Duration timeBudget) {
        List<Long> yielded = new ArrayList<>();
        new Seeds(singleSeed, lastSeed, firstSeed, minCount, timeBudget, () -> clock.getAndAdd(4))
                .forEach(yielded::add);
        return yielded;
    }
}
