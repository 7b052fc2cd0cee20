package dev.portolan.dns.plugin.forward;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The idle connections to one upstream over one transport. The most recently used connection is
 * reused first, so that surplus connections expire. Thread-safe.
 */
final class UpstreamConnectionPool implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(UpstreamConnectionPool.class);

    private final long idleTimeoutNanos;
    private final long maxAgeNanos;
    private final int maxIdle;
    private final Deque<PooledConnection> idle = new ArrayDeque<>();
    private boolean closed;

    /** A connection with timestamps from {@link System#nanoTime}. */
    record PooledConnection(UpstreamConnection connection, long openedAtNanos, long lastUsedNanos) {
        static PooledConnection fresh(UpstreamConnection connection) {
            long nowNanos = System.nanoTime();
            return new PooledConnection(connection, nowNanos, nowNanos);
        }
    }

    /**
     * Creates an empty pool.
     *
     * @param idleTimeout the idle time after which a connection is closed
     * @param maxAge the maximum lifetime of a connection, or zero for no limit
     * @param maxIdle the maximum number of idle connections, or 0 for no limit
     */
    UpstreamConnectionPool(Duration idleTimeout, Duration maxAge, int maxIdle) {
        this.idleTimeoutNanos = idleTimeout.toNanos();
        this.maxAgeNanos = maxAge.toNanos();
        this.maxIdle = maxIdle;
    }

    /**
     * Takes an idle connection, which the upstream may have closed in the meantime. The caller must
     * release or discard it.
     */
    Optional<PooledConnection> take() {
        closeExpired();
        while (true) {
            PooledConnection last;
            synchronized (idle) {
                if (idle.isEmpty()) {
                    return Optional.empty();
                }
                last = idle.removeLast();
            }
            if (!exceedsMaxAge(last, System.nanoTime())) {
                return Optional.of(last);
            }
            discard(last);
        }
    }

    void release(PooledConnection used) {
        long nowNanos = System.nanoTime();
        synchronized (idle) {
            boolean full = maxIdle > 0 && idle.size() >= maxIdle;
            if (!closed && !full && !exceedsMaxAge(used, nowNanos)) {
                idle.addLast(
                        new PooledConnection(used.connection(), used.openedAtNanos(), nowNanos));
                return;
            }
        }
        discard(used);
    }

    /** Closes connections that have exceeded the idle timeout or the maximum age. */
    void closeExpired() {
        long nowNanos = System.nanoTime();
        List<PooledConnection> expired = new ArrayList<>(0);
        synchronized (idle) {
            while (!idle.isEmpty()
                    && (nowNanos - idle.peekFirst().lastUsedNanos() > idleTimeoutNanos
                            || exceedsMaxAge(idle.peekFirst(), nowNanos))) {
                expired.add(idle.pollFirst());
            }
        }
        expired.forEach(UpstreamConnectionPool::discard);
    }

    private boolean exceedsMaxAge(PooledConnection pooled, long nowNanos) {
        return maxAgeNanos > 0 && nowNanos - pooled.openedAtNanos() > maxAgeNanos;
    }

    static void discard(PooledConnection pooled) {
        try {
            pooled.connection().close();
        } catch (IOException e) {
            log.debug("event=dns-forward-close-failed detail={}", e.toString());
        }
    }

    /** Closes the idle connections. Connections in use are closed when they are released. */
    @Override
    public void close() {
        List<PooledConnection> remaining;
        synchronized (idle) {
            closed = true;
            remaining = new ArrayList<>(idle);
            idle.clear();
        }
        remaining.forEach(UpstreamConnectionPool::discard);
    }
}
