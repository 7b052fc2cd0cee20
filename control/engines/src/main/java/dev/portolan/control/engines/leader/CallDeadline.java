package dev.portolan.control.engines.leader;

import java.time.Duration;

/** The time, on the {@link System#nanoTime} clock, by which a call must finish. */
record CallDeadline(long nanos) {
    static CallDeadline after(Duration timeout) {
        return new CallDeadline(System.nanoTime() + timeout.toNanos());
    }

    long remainingNanos() {
        return Math.max(0, nanos - System.nanoTime());
    }

    Duration remaining() {
        return Duration.ofNanos(remainingNanos());
    }

    boolean isExpired() {
        return remainingNanos() == 0;
    }
}
