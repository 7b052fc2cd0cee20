package dev.portolan.dns.server;

import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A lock-free limiter for responses per client network (IPv4 /24, IPv6 /56). Uses the generic cell rate algorithm with a burst of one second. A secretly seeded hash maps networks to {@link #SLOTS} slots, so two networks occasionally share a limit.
 */
final class ReplyRate {
    private static final int SLOTS = 1 << 16;
    private static final long SECOND = 1_000_000_000;
    private static final int IPV6_NETWORK = 7;

    /**
 * The theoretical arrival time of each slot: the time at which its past responses are paid off at the allowed rate.
 */
    private final AtomicLongArray used = new AtomicLongArray(SLOTS);

    private final long cost;
    private final long seed;
    private final long start;

    /**
 * Creates a limiter.
 * @param now the current {@link System#nanoTime}
 */
    ReplyRate(int repliesPerSecond, long seed, long now) {
        this.cost = SECOND / repliesPerSecond;
        this.seed = seed;
        this.start = now;
    }

    /**
 * Returns true, and counts the response, if the client's network is within the limit.
 * @param now the current {@link System#nanoTime}
 */
    boolean allows(InetAddress client, long now) {
        int slot = slot(client);
        long time = now - start;
        while (true) {
            long before = used.get(slot);
            long after = Math.max(before, time) + cost;
            if (after - time > SECOND) {
                return false;
            }
            if (used.compareAndSet(slot, before, after)) {
                return true;
            }
        }
    }

    private int slot(InetAddress client) {
        byte[] address = client.getAddress();
        int length = address.length == 4 ? 3 : IPV6_NETWORK;
        long hash = seed;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ address[i]) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return (int) hash & SLOTS - 1;
    }
}
