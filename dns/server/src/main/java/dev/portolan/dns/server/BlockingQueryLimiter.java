package dev.portolan.dns.server;

import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A limit on a listener's concurrent queries that wait for I/O, such as for an upstream server. One
 * client address gets at most seven eighths of the permits. A busy resolver that is the only client
 * loses little, and a flood leaves capacity for other clients. The last sixteenth is only for the
 * first few queries of each address. Thread-safe.
 */
final class BlockingQueryLimiter {
    private static final int FIRST_QUERIES = 4;

    private final int capacity;
    private final Semaphore permits;
    private final Map<InetAddress, Integer> byClient = new ConcurrentHashMap<>();

    /** The queries beyond {@link #FIRST_QUERIES}, summed over all clients. */
    private final AtomicInteger furtherQueries = new AtomicInteger();

    BlockingQueryLimiter(int capacity) {
        this.capacity = capacity;
        this.permits = new Semaphore(capacity);
    }

    static int maxPerClient(int capacity) {
        return capacity - capacity / 8;
    }

    /**
     * Acquires a permit without blocking. If it returns true, the caller must call {@link
     * #release}.
     */
    boolean tryAcquire(InetAddress client) {
        if (!permits.tryAcquire()) {
            return false;
        }
        int held = byClient.merge(client, 1, Integer::sum);
        boolean overdrawn =
                held > FIRST_QUERIES && furtherQueries.incrementAndGet() > capacity - capacity / 16;
        if (overdrawn || held > maxPerClient(capacity)) {
            release(client);
            return false;
        }
        return true;
    }

    void release(InetAddress client) {
        Integer left =
                byClient.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
        if (left != null && left >= FIRST_QUERIES) {
            furtherQueries.decrementAndGet();
        }
        permits.release();
    }

    /**
     * Waits until all queries have ended and then admits no more. Returns false after the timeout.
     */
    boolean drain(long timeoutNanos) throws InterruptedException {
        return permits.tryAcquire(capacity, timeoutNanos, TimeUnit.NANOSECONDS);
    }
}
