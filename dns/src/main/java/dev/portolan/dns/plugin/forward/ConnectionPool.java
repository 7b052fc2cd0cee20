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
 * The idle connections to one upstream over one transport. The most recently used connection is reused first, so that surplus connections expire. Thread-safe.
 */
final class ConnectionPool implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ConnectionPool.class);

    private final long idleTimeoutNanos;
    private final long maxAgeNanos;
    private final int maxIdle;
    private final Deque<Pooled> idle = new ArrayDeque<>();
    private boolean closed;

    /**
 * A connection with timestamps from {@link System#nanoTime}.
 */
    record Pooled(Connection connection, long born, long since) {
        static Pooled fresh(Connection connection) {
            long now = System.nanoTime();
            return new Pooled(connection, now, now);
        }
    }

    /**
 * Creates an empty pool.
 * @param expire the idle time after which a connection is closed
 * @param maxAge the maximum lifetime of a connection, or zero for no limit
 * @param maxIdle the maximum number of idle connections, or 0 for no limit
 */
    ConnectionPool(Duration expire, Duration maxAge, int maxIdle) {
        this.idleTimeoutNanos = expire.toNanos();
        this.maxAgeNanos = maxAge.toNanos();
        this.maxIdle = maxIdle;
    }

    /**
 * Takes an idle connection, which the upstream may have closed in the meantime. The caller must release or discard it.
 */
    Optional<Pooled> take() {
        closeExpired();
        while (true) {
            Pooled last;
            synchronized (idle) {
                if (idle.isEmpty()) {
                    return Optional.empty();
                }
                last = idle.removeLast();
            }
            if (!isTooOld(last, System.nanoTime())) {
                return Optional.of(last);
            }
            discard(last);
        }
    }

    void giveBack(Pooled used) {
        long now = System.nanoTime();
        synchronized (idle) {
            boolean full = maxIdle > 0 && idle.size() >= maxIdle;
            if (!closed && !full && !isTooOld(used, now)) {
                idle.addLast(new Pooled(used.connection(), used.born(), now));
                return;
            }
        }
        discard(used);
    }

    /**
 * Closes connections that have exceeded the idle timeout or the maximum age.
 */
    void closeExpired() {
        long now = System.nanoTime();
        List<Pooled> expired = new ArrayList<>(0);
        synchronized (idle) {
            while (!idle.isEmpty()
                    && (now - idle.peekFirst().since() > idleTimeoutNanos || isTooOld(idle.peekFirst(), now))) {
                expired.add(idle.pollFirst());
            }
        }
        expired.forEach(ConnectionPool::discard);
    }

    private boolean isTooOld(Pooled pooled, long now) {
        return maxAgeNanos > 0 && now - pooled.born() > maxAgeNanos;
    }

    static void discard(Pooled pooled) {
        try {
            pooled.connection().close();
        } catch (IOException e) {
            log.debug("event=dns.forward.close-failed detail={}", e.toString());
        }
    }

    /**
 * Closes the idle connections. Connections in use are closed when they are released.
 */
    @Override
    public void close() {
        List<Pooled> rest;
        synchronized (idle) {
            closed = true;
            rest = new ArrayList<>(idle);
            idle.clear();
        }
        rest.forEach(ConnectionPool::discard);
    }
}
