package dev.portolan.api.flow;

import dev.portolan.model.access.DefaultUserShare;

import java.time.Duration;

/**
 * The flow control limits for each user on one node.
 *
 * @param cpuPerSecond the refill rate of the user's CPU token bucket
 * @param cpuBurst the capacity of that bucket
 * @param maxWatches the maximum number of open watches, over HTTP and gRPC together
 * @param maxWait the longest time that a request may queue before it is rejected
 */
public record UserLimits(
        Duration cpuPerSecond, Duration cpuBurst, int maxWatches, Duration maxWait) {
    public static final UserLimits DEFAULT =
            of(DefaultUserShare.CPU_PERCENT, DefaultUserShare.CPU_BURST, DefaultUserShare.WATCHES);

    private static final int PEAK_RATE_FACTOR = 3;
    private static final int PEAK_BURST_DIVISOR = 20;

    /**
     * Returns the limits of a second token bucket, which is smaller and refills faster. Like the
     * peak rate of RFC 2698, it keeps a user from spending the whole burst at once.
     */
    UserLimits peak() {
        return new UserLimits(
                cpuPerSecond.multipliedBy(PEAK_RATE_FACTOR),
                cpuBurst.dividedBy(PEAK_BURST_DIVISOR),
                maxWatches,
                maxWait);
    }

    /** Returns limits with a CPU share in percent of all cores of this machine. */
    public static UserLimits of(int cpuPercent, Duration cpuBurst, int maxWatches) {
        int cores = Runtime.getRuntime().availableProcessors();
        return new UserLimits(
                Duration.ofMillis(10L * cpuPercent * cores),
                cpuBurst,
                maxWatches,
                Duration.ofSeconds(10));
    }
}
