package dev.portolan.daemon.node;

import java.time.Duration;
import java.util.Optional;

/**
 * Times the periodic collections after a burst, such as the list of a large member. G1 needs a
 * dozen of them to mark the old generation, compact it and shrink the heap, which would take
 * minutes at the usual interval. Thread-safe.
 */
final class BurstCleanup {
    /** The quiet time that ends a burst. */
    static final Duration QUIET = Duration.ofSeconds(3);

    static final Duration STEP = Duration.ofMillis(500);

    private static final long MIN_GROWTH_BYTES = 64L << 20;

    /** The cleanup ends with a marking before which less than this part of the heap was freed. */
    private static final int MIN_GAIN_FRACTION = 32;

    /** The used heap after the last cleanup, or the least since. */
    private long cleanBytes = MIN_GROWTH_BYTES;

    private long markedBytes;
    private boolean awaitsMarking;
    private Optional<Duration> interval = Optional.empty();

    /** Returns the interval that applies now; empty for the usual one. */
    synchronized Optional<Duration> interval() {
        return interval;
    }

    synchronized void onYoungCollection(boolean isPeriodic, long usedBytes) {
        awaitsMarking = isPeriodic && interval.isPresent();
        if (awaitsMarking) {
            cleanBytes = usedBytes;
            interval = Optional.of(STEP);
        } else if (!isPeriodic) {
            cleanBytes = Math.min(cleanBytes, usedBytes);
            markedBytes = Long.MAX_VALUE;
            boolean isBurst = usedBytes > cleanBytes + Math.max(MIN_GROWTH_BYTES, cleanBytes / 2);
            interval = isBurst ? Optional.of(QUIET) : Optional.empty();
        }
    }

    /** Follows a pause of the marking. A cleanup that ended elsewhere would leave one pending. */
    synchronized void onMarking() {
        if (awaitsMarking) {
            awaitsMarking = false;
            if (markedBytes - cleanBytes < cleanBytes / MIN_GAIN_FRACTION) {
                interval = Optional.empty();
            }
            markedBytes = cleanBytes;
        }
    }
}
