package dev.portolan.members.connect;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The time that requests to one API server get. It grows while the server or this process is slow,
 * so that a retry can succeed, and shrinks again with each fast answer. Fast answers do not count
 * soon after a slow one, because a server with a slow etcd still answers discovery at once.
 * Thread-safe.
 */
final class RequestDeadline {
    private static final int MAX_FACTOR = 3;

    private final long minNanos;
    private final long maxNanos;
    private final LongSupplier nanoTime;
    private volatile long nanos;
    private long slowUntilNanos; // guarded by this

    RequestDeadline(Duration initial, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        slowUntilNanos = nanoTime.getAsLong();
        minNanos = initial.toNanos();
        maxNanos = longest(initial).toNanos();
        nanos = minNanos;
    }

    static Duration longest(Duration initial) {
        return initial.multipliedBy(MAX_FACTOR);
    }

    Duration current() {
        return Duration.ofNanos(nanos);
    }

    /** Records a request that was answered, or has timed out, after this time. */
    synchronized void record(Duration taken) {
        long now = nanoTime.getAsLong();
        long needed = 2 * taken.toNanos();
        if (needed > minNanos) {
            slowUntilNanos = now + maxNanos;
        } else if (now - slowUntilNanos < 0) {
            return;
        }
        nanos = Math.clamp(Math.max(needed, nanos - nanos / 4), minNanos, maxNanos);
    }
}
