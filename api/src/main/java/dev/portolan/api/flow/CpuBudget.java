package dev.portolan.api.flow;

import java.time.Duration;

/**
 * A token bucket of CPU time. The cost of work is known only afterwards, so the balance can be
 * negative. All times are nanoseconds of a monotonic clock. Not thread-safe.
 */
final class CpuBudget {
    /** Caps the debt, so that one expensive request does not lock a user out for hours. */
    private static final long MAX_DELAY_NANOS = Duration.ofMinutes(1).toNanos();

    private final double cores;
    private final long refillNanos;

    /** The time at which the balance is, or was, zero. */
    private long zeroBalanceAtNanos;

    CpuBudget(UserLimits limits, long nowNanos) {
        cores = limits.cpuPerSecond().toNanos() / 1e9;
        refillNanos = (long) (limits.cpuBurst().toNanos() / cores);
        zeroBalanceAtNanos = nowNanos - refillNanos;
    }

    void charge(long cpuNanos, long nowNanos) {
        long delayNanos =
                Math.max(zeroBalanceAtNanos - nowNanos, -refillNanos) + (long) (cpuNanos / cores);
        zeroBalanceAtNanos = nowNanos + Math.min(delayNanos, MAX_DELAY_NANOS);
    }

    /** Returns the time until the debt is paid, or zero without debt. */
    long delayNanos(long nowNanos) {
        return Math.max(0, zeroBalanceAtNanos - nowNanos);
    }

    boolean isFull(long nowNanos) {
        return nowNanos - zeroBalanceAtNanos >= refillNanos;
    }
}
