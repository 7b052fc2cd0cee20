package dev.portolan.model.simulation;

import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The random seeds for one randomized test. By default they count up from 1 until both a minimum count and a time budget are used up.
 * 
 * <p>{@code -Dportolan.seed=N} replays one seed, {@code -Dportolan.seeds=N} runs the seeds up to N, and {@code -Dportolan.first=N} starts at N to resume a long run. Can be iterated only once; not thread-safe.
 */
public final class Seeds implements Iterable<Long> {
    /**
 * The system property that replays one seed.
 */
    public static final String ONE = "portolan.seed";

    /**
 * The system property that sets the last seed.
 */
    public static final String MANY = "portolan.seeds";

    /**
 * The system property that sets the first seed.
 */
    public static final String FIRST = "portolan.first";

    private static final int USUAL = 200;

    private final Optional<Long> one;
    private final Optional<Long> many;
    private final long first;
    private final int atLeast;
    private final Duration time;
    private final LongSupplier nanos;
    private int taken;

    Seeds(
            Optional<Long> one,
            Optional<Long> many,
            long first,
            int atLeast,
            Duration time,
            LongSupplier nanos) {
        this.one = one;
        this.many = many;
        this.first = first;
        this.atLeast = atLeast;
        this.time = time;
        this.nanos = nanos;
    }

    public static Seeds of(int atLeast, Duration time) {
        return new Seeds(
                Optional.ofNullable(Long.getLong(ONE)),
                Optional.ofNullable(Long.getLong(MANY)),
                Long.getLong(FIRST, 1),
                atLeast,
                time,
                System::nanoTime);
    }

    /**
 * Returns the seeds for a property test, for use as a JUnit method source.
 */
    public static Stream<Long> all() {
        return StreamSupport.stream(of(USUAL, Duration.ZERO).spliterator(), false);
    }

    /**
 * Returns the number of seeds handed out so far.
 */
    public int taken() {
        return taken;
    }

    @Override
    public Iterator<Long> iterator() {
        long start = nanos.getAsLong();
        return new Iterator<>() {
            private boolean sure;

            @Override
            public boolean hasNext() {
                sure = sure || wantsMore(start);
                return sure;
            }

            @Override
            public Long next() {
                if (!hasNext()) {
                    throw new NoSuchElementException("after " + taken + " seeds");
                }
                sure = false;
                taken++;
                return one.orElse(first + taken - 1);
            }
        };
    }

    private boolean wantsMore(long start) {
        if (one.isPresent()) {
            return taken == 0;
        }
        return many.map(last -> first + taken <= last)
                .orElseGet(() -> taken < atLeast || nanos.getAsLong() - start < time.toNanos());
    }
}
