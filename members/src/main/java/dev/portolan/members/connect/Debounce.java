package dev.portolan.members.connect;

import java.time.Duration;

/**
 * The pause between a loop's waking and its pass, in which further changes gather. A token bucket
 * lets occasional passes start at once. Under sustained load the loop runs for only a small share
 * of the time: passes cost the same for one change as for many, and would otherwise starve the API
 * server. Used by one thread.
 */
public final class Debounce {
    /** Under sustained load, the pause is this many times as long as a pass. */
    private static final int PAUSE_FACTOR = 25;

    /** The idle time that a loop can save up. */
    private static final Duration BURST = Duration.ofSeconds(2);

    private final Duration shortest;
    private final Duration longest;
    private long passStartNanos = System.nanoTime();
    private long notBeforeNanos = passStartNanos - BURST.toNanos();

    /** Creates a pause that stays within the two bounds. */
    public Debounce(Duration shortest, Duration longest) {
        this.shortest = shortest;
        this.longest = longest;
    }

    /** Sleeps until the next pass may start. */
    public void beforePass() throws InterruptedException {
        Thread.sleep(
                Duration.ofNanos(Math.max(shortest.toNanos(), notBeforeNanos - System.nanoTime())));
        passStartNanos = System.nanoTime();
    }

    /** Records the end of a pass. */
    public void afterPass() {
        long now = System.nanoTime();
        long saved = Math.min(now - notBeforeNanos, BURST.toNanos());
        notBeforeNanos =
                now + Math.min((now - passStartNanos) * PAUSE_FACTOR - saved, longest.toNanos());
    }
}
