package dev.portolan.control.raft.peer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** Bounds unauthenticated connections by number, source address and age. Thread-safe. */
final class PendingHandshakes {
    private static final Logger LOG = LoggerFactory.getLogger(PendingHandshakes.class);

    private final int limit;
    private final Executor afterDeadline;
    private final Map<Closeable, InetAddress> pending = new HashMap<>();

    /**
     * @param limit connections in total; one address may have a quarter of them
     * @param afterDeadline runs each task once the time for a handshake has passed
     */
    PendingHandshakes(int limit, Executor afterDeadline) {
        this.limit = limit;
        this.afterDeadline = afterDeadline;
    }

    /**
     * Admits a connection, or returns false if a limit is reached. An admitted socket is closed at
     * the deadline unless it has been released by then.
     */
    synchronized boolean tryAcquire(Closeable socket, InetAddress source) {
        if (pending.size() >= limit
                || Collections.frequency(pending.values(), source) >= limit / 4) {
            return false;
        }
        pending.put(socket, source);
        afterDeadline.execute(() -> expire(socket));
        return true;
    }

    synchronized void release(Closeable socket) {
        pending.remove(socket);
    }

    private synchronized void expire(Closeable socket) {
        if (pending.remove(socket) != null) {
            try {
                socket.close();
            } catch (IOException e) {
                LOG.debug("peers=closing", e);
            }
        }
    }
}
