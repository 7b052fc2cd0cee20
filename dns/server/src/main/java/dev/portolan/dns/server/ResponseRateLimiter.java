package dev.portolan.dns.server;

import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A lock-free limiter for responses per client network (IPv4 /24, IPv6 /56). Uses the generic cell
 * rate algorithm with a burst of one second. A secretly seeded hash maps networks to {@link #SLOTS}
 * slots, so two networks occasionally share a limit.
 */
final class ResponseRateLimiter {
    private static final int SLOTS = 1 << 16;
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final int IPV6_PREFIX_BYTES = 7;

    /**
     * The theoretical arrival time of each slot: the time at which its past responses are paid off
     * at the allowed rate.
     */
    private final AtomicLongArray arrivalTimes = new AtomicLongArray(SLOTS);

    private final long nanosPerResponse;
    private final long seed;
    private final long startNanos;

    /**
     * Creates a limiter.
     *
     * @param nowNanos the current {@link System#nanoTime}
     */
    ResponseRateLimiter(int repliesPerSecond, long seed, long nowNanos) {
        this.nanosPerResponse = NANOS_PER_SECOND / repliesPerSecond;
        this.seed = seed;
        this.startNanos = nowNanos;
    }

    /**
     * Returns true, and counts the response, if the client's network is within the limit.
     *
     * @param nowNanos the current {@link System#nanoTime}
     */
    boolean tryAcquire(InetAddress client, long nowNanos) {
        int slot = slot(client);
        long elapsedNanos = nowNanos - startNanos;
        while (true) {
            long before = arrivalTimes.get(slot);
            long after = Math.max(before, elapsedNanos) + nanosPerResponse;
            if (after - elapsedNanos > NANOS_PER_SECOND) {
                return false;
            }
            if (arrivalTimes.compareAndSet(slot, before, after)) {
                return true;
            }
        }
    }

    private int slot(InetAddress client) {
        byte[] address = client.getAddress();
        int length = address.length == 4 ? 3 : IPV6_PREFIX_BYTES;
        long hash = seed;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ address[i]) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return (int) hash & SLOTS - 1;
    }
}
