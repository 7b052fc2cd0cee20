package dev.portolan.members.connect;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The time that requests to one API server get. It grows while the server or this process is slow,
 * so that a retry can succeed, and shrinks again with each fast answer. Thread-safe.
 */
final class RequestDeadline {
    private static final int MAX_FACTOR = 3;

    private final long minNanos;
    private final long maxNanos;
    private final AtomicLong nanos;

    RequestDeadline(Duration initial) {
        minNanos = initial.toNanos();
        maxNanos = longest(initial).toNanos();
        nanos = new AtomicLong(minNanos);
    }

    static Duration longest(Duration initial) {
        return initial.multipliedBy(MAX_FACTOR);
    }

    Duration current() {
        return Duration.ofNanos(nanos.get());
    }

    /** Records a request that was answered, or has timed out, after this time. */
    void record(Duration taken) {
        nanos.updateAndGet(last ->
                Math.clamp(Math.max(2 * taken.toNanos(), last - last / 4), minNanos, maxNanos));
    }
}
