package dev.portolan.model.simulation;

import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The random seeds for one randomized test. By default they count up from 1 until both a minimum
 * count and a time budget are used up. {@code -Dportolan.seeds.minimum=true}, which every tier but
 * {@code scripts/nightly} sets, drops the time budget. Tag a test with a budget {@code seeded}.
 *
 * <p>{@code -Dportolan.seed=N} replays one seed, {@code -Dportolan.seeds=N} runs the seeds up to N,
 * and {@code -Dportolan.first=N} starts at N to resume a long run. Can be iterated only once; not
 * thread-safe.
 */
public final class Seeds implements Iterable<Long> {
    /** The system property that replays one seed. */
    public static final String SINGLE_SEED_PROPERTY = "portolan.seed";

    /** The system property that sets the last seed. */
    public static final String LAST_SEED_PROPERTY = "portolan.seeds";

    /** The system property that sets the first seed. */
    public static final String FIRST_SEED_PROPERTY = "portolan.first";

    private static final int DEFAULT_SEED_COUNT = 200;

    private final Optional<Long> singleSeed;
    private final Optional<Long> lastSeed;
    private final long firstSeed;
    private final int minCount;
    private final Duration timeBudget;
    private final LongSupplier nanoClock;
    private int usedCount;

    Seeds(
            Optional<Long> singleSeed,
            Optional<Long> lastSeed,
            long firstSeed,
            int minCount,
            Duration timeBudget,
            LongSupplier nanoClock) {
        this.singleSeed = singleSeed;
        this.lastSeed = lastSeed;
        this.firstSeed = firstSeed;
        this.minCount = minCount;
        this.timeBudget = timeBudget;
        this.nanoClock = nanoClock;
    }

    public static Seeds of(int minCount, Duration timeBudget) {
        return new Seeds(
                Optional.ofNullable(Long.getLong(SINGLE_SEED_PROPERTY)),
                Optional.ofNullable(Long.getLong(LAST_SEED_PROPERTY)),
                Long.getLong(FIRST_SEED_PROPERTY, 1),
                minCount,
                Boolean.getBoolean("portolan.seeds.minimum") ? Duration.ZERO : timeBudget,
                System::nanoTime);
    }

    /** Returns the seeds for a property test, for use as a JUnit method source. */
    public static Stream<Long> all() {
        return StreamSupport.stream(of(DEFAULT_SEED_COUNT, Duration.ZERO).spliterator(), false);
    }

    /** Returns the number of seeds handed out so far. */
    public int usedCount() {
        return usedCount;
    }

    @Override
    public Iterator<Long> iterator() {
        long startNanos = nanoClock.getAsLong();
        return new Iterator<>() {
            private boolean nextAvailable;

            @Override
            public boolean hasNext() {
                nextAvailable = nextAvailable || hasMoreSeeds(startNanos);
                return nextAvailable;
            }

            @Override
            public Long next() {
                if (!hasNext()) {
                    throw new NoSuchElementException("after " + usedCount + " seeds");
                }
                nextAvailable = false;
                usedCount++;
                return singleSeed.orElse(firstSeed + usedCount - 1);
            }
        };
    }

    private boolean hasMoreSeeds(long startNanos) {
        if (singleSeed.isPresent()) {
            return usedCount == 0;
        }
        return lastSeed.map(last -> firstSeed + usedCount <= last)
                .orElseGet(() ->
                        usedCount < minCount
                                || nanoClock.getAsLong() - startNanos < timeBudget.toNanos());
    }
}
