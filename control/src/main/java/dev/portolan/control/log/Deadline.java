package dev.portolan.control.log;

import java.time.Duration;

/**
 * The time, on the {@link System#nanoTime} clock, by which a call must finish.
 */
record Deadline(long nanos) {
    static Deadline in(Duration patience) {
        return new Deadline(System.nanoTime() + patience.toNanos());
    }

    long leftNanos() {
        return Math.max(0, nanos - System.nanoTime());
    }

    Duration left() {
        return Duration.ofNanos(leftNanos());
    }

    boolean isOver() {
        return leftNanos() == 0;
    }
}
