package dev.portolan.api.flow;

import java.time.Duration;

/**
 * A token bucket of CPU time. The cost of work is known only afterwards, so the balance can be
 * negative. All times are nanoseconds of a monotonic clock. Not thread-safe.
 */
final class CpuBudget {
    /**
 * Caps the debt, so that one expensive request does not lock a user out for hours.
 */
    private static final long MAX_DELAY_NANOS = Duration.ofMinutes(1).toNanos();

    private final double cores;
    private final long refillNanos;

    /** The time at which the balance is, or was, zero. */
    private long zeroAt;

    CpuBudget(UserLimits limits, long now) {
        cores = limits.cpuPerSecond().toNanos() / 1e9;
        refillNanos = (long) (limits.cpuBurst().toNanos() / cores);
        zeroAt = now - refillNanos;
    }

    void charge(long cpuNanos, long now) {
        long delay = Math.max(zeroAt - now, -refillNanos) + (long) (cpuNanos / cores);
        zeroAt = now + Math.min(delay, MAX_DELAY_NANOS);
    }

    /** Returns the time until the debt is paid, or zero without debt. */
    long delayNanos(long now) {
        return Math.max(0, zeroAt - now);
    }

    boolean isFull(long now) {
        return now - zeroAt >= refillNanos;
    }
}
