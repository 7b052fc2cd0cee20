package dev.portolan.members.connect;

import java.time.Duration;

/**
 * Delays the passes of a reconcile loop so that each handles a batch of changes. A token bucket
 * lets occasional passes start immediately. Under sustained load the loop runs for only a small
 * fraction of the time: a pass costs the same for one change as for many, and continuous passes
 * would starve the API server. Not thread-safe.
 */
public final class LoopDebouncer {
    /** Under sustained load, the pause is this many times as long as a pass. */
    private static final int PAUSE_FACTOR = 25;

    /** The size of the token bucket: the maximum idle time credited against later delays. */
    private static final Duration BURST = Duration.ofSeconds(2);

    private final Duration minDelay;
    private final Duration maxDelay;
    private long passStartNanos = System.nanoTime();
    private long notBeforeNanos = passStartNanos - BURST.toNanos();

    /** Creates a debouncer whose delay stays within the given bounds. */
    public LoopDebouncer(Duration minDelay, Duration maxDelay) {
        this.minDelay = minDelay;
        this.maxDelay = maxDelay;
    }

    /** Sleeps until the next pass may start. */
    public void beforePass() throws InterruptedException {
        Thread.sleep(
                Duration.ofNanos(Math.max(minDelay.toNanos(), notBeforeNanos - System.nanoTime())));
        passStartNanos = System.nanoTime();
    }

    /** Records the end of a pass. */
    public void afterPass() {
        long now = System.nanoTime();
        long creditNanos = Math.min(now - notBeforeNanos, BURST.toNanos());
        notBeforeNanos =
                now
                        + Math.min(
                                (now - passStartNanos) * PAUSE_FACTOR - creditNanos,
                                maxDelay.toNanos());
    }
}
