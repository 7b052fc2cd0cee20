package dev.portolan.dns.server;

import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A limit on the concurrent blocking queries of a listener. One client address gets at most seven eighths of the permits: a single busy forwarder loses little, and a flood leaves capacity for other clients. Thread-safe.
 */
final class WaitingQueries {
    private final int capacity;
    private final Semaphore free;
    private final Map<InetAddress, Integer> byClient = new ConcurrentHashMap<>();

    WaitingQueries(int capacity) {
        this.capacity = capacity;
        this.free = new Semaphore(capacity);
    }

    static int maxPerClient(int capacity) {
        return capacity - capacity / 8;
    }

    /**
 * Acquires a permit without blocking. If it returns true, the caller must call {@link #end}.
 */
    boolean tryBegin(InetAddress client) {
        if (!free.tryAcquire()) {
            return false;
        }
        if (byClient.merge(client, 1, Integer::sum) > maxPerClient(capacity)) {
            end(client);
            return false;
        }
        return true;
    }

    void end(InetAddress client) {
        byClient.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
        free.release();
    }

    /**
     * Waits until all queries have ended and then admits no more. Returns false after the timeout.
     */
    boolean drain(long timeoutNanos) throws InterruptedException {
        return free.tryAcquire(capacity, timeoutNanos, TimeUnit.NANOSECONDS);
    }
}
