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
    private static final long MIN_GAIN_BYTES = 4L << 20;

    /** The two collections around the marking free nothing, so only a third shows the end. */
    private static final int MAX_IDLE_STEPS = 3;

    /** The used heap after the last cleanup, or the least since. */
    private long cleanBytes = MIN_GROWTH_BYTES;

    private long lastBytes;
    private int stepsLeft;

    /** Returns the interval that applies after a young collection; empty for the usual one. */
    synchronized Optional<Duration> intervalAfter(boolean isPeriodic, long usedBytes) {
        boolean hasGained = usedBytes < lastBytes - MIN_GAIN_BYTES;
        lastBytes = usedBytes;
        if (!isPeriodic) {
            cleanBytes = Math.min(cleanBytes, usedBytes);
            boolean isBurst = usedBytes > cleanBytes + Math.max(MIN_GROWTH_BYTES, cleanBytes / 2);
            stepsLeft = isBurst ? MAX_IDLE_STEPS : 0;
        } else if (stepsLeft > 0) {
            cleanBytes = usedBytes;
            stepsLeft = hasGained ? MAX_IDLE_STEPS : stepsLeft - 1;
        }
        return stepsLeft == 0 ? Optional.empty() : Optional.of(isPeriodic ? STEP : QUIET);
    }
}
