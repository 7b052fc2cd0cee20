package dev.portolan.dns.server;

import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A limit on a listener's concurrent queries that wait for I/O, such as for an upstream server. One
 * client address gets at most seven eighths of the permits. A busy resolver that is the only client
 * loses little, and a flood leaves capacity for other clients. Thread-safe.
 */
final class BlockingQueryLimiter {
    private final int capacity;
    private final Semaphore permits;
    private final Map<InetAddress, Integer> byClient = new ConcurrentHashMap<>();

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
        if (byClient.merge(client, 1, Integer::sum) > maxPerClient(capacity)) {
            release(client);
            return false;
        }
        return true;
    }

    void release(InetAddress client) {
        byClient.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
        permits.release();
    }

    /**
     * Waits until all queries have ended and then admits no more. Returns false after the timeout.
     */
    boolean drain(long timeoutNanos) throws InterruptedException {
        return permits.tryAcquire(capacity, timeoutNanos, TimeUnit.NANOSECONDS);
    }
}
