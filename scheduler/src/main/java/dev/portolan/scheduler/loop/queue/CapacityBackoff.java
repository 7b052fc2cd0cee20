package dev.portolan.scheduler.loop.queue;

import com.google.common.collect.Comparators;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides when the placements that wait for capacity are retried. Nearly every change of a status
 * may free capacity, so without a pause each change would cost one decision for every waiting
 * placement. The pause grows with their number. Not thread-safe.
 */
public final class CapacityBackoff {
    /** So few decisions are cheap enough to repeat after every change. */
    private static final int FREE_RETRIES = 8;

    private static final Duration PAUSE_PER_RETRY = Duration.ofMillis(50);

    private final Duration maxPause;
    private boolean capacityFreed;
    private Instant retriedAt = Instant.MIN;
    private Instant pausedUntil = Instant.MIN;

    public CapacityBackoff(Duration maxPause) {
        this.maxPause = maxPause;
    }

    void onCapacityFreed() {
        capacityFreed = true;
    }

    /** Returns true if the placements are to be retried now. A clock set back ends the pause. */
    boolean isDue(Instant now) {
        return capacityFreed && (!now.isBefore(pausedUntil) || now.isBefore(retriedAt));
    }

    void onRetried(int placements, Instant now) {
        Duration pause = PAUSE_PER_RETRY.multipliedBy(Math.max(0, placements - FREE_RETRIES));
        capacityFreed = false;
        retriedAt = now;
        pausedUntil = now.plus(Comparators.min(pause, maxPause));
    }

    /** Returns the end of the pause, if a retry waits for it. */
    public Optional<Instant> nextDeadline() {
        return Optional.of(pausedUntil).filter(_ -> capacityFreed);
    }
}
