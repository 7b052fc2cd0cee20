package dev.portolan.members.connect;

import java.time.Duration;

/**
 * The pause between a loop's waking and its pass, in which further changes gather. Under sustained
 * load the pause is as long as the previous pass, so the loop handles larger batches instead of
 * running all the time. Used by one thread.
 */
public final class Debounce {
    private static final Duration LONGEST = Duration.ofSeconds(1);

    private final Duration shortest;
    private long passStartNanos = System.nanoTime();
    private long notBeforeNanos = passStartNanos;

    public Debounce(Duration shortest) {
        this.shortest = shortest;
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
        notBeforeNanos = now + Math.min(now - passStartNanos, LONGEST.toNanos());
    }
}
