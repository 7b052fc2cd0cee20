package dev.portolan.control.engines.etcd;

import java.time.Duration;

/** A limit on a warning that a retry loop would repeat. Not thread-safe. */
final class WarningThrottle {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private long nextNanos = System.nanoTime();

    /** Returns true if the warning is due. */
    boolean tryAcquire() {
        long nowNanos = System.nanoTime();
        if (nowNanos - nextNanos < 0) {
            return false;
        }
        nextNanos = nowNanos + INTERVAL.toNanos();
        return true;
    }
}
