package dev.portolan.control.raft.peer;

import dev.portolan.model.net.ConnectionShares;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Bounds unauthenticated connections by number, source address and age. Thread-safe. */
final class PendingHandshakes {
    /** The time for which a rejected client's input is drained before closing. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(PendingHandshakes.class);

    private final int limit;
    private final Executor afterDeadline;
    private final ConnectionShares<Closeable> pending;

    /**
     * @param limit connections in total; one address may have a quarter of them
     * @param afterDeadline runs each task once the time for a handshake has passed
     */
    PendingHandshakes(int limit, Executor afterDeadline) {
        this.limit = limit;
        pending = new ConnectionShares<>(limit);
        this.afterDeadline = afterDeadline;
    }

    /**
     * Admits a connection, or returns false if its address has too many. At the total limit, it
     * evicts the oldest connection of the busiest address, so that strangers cannot lock out the
     * peers. An admitted socket is closed at the deadline unless it has been released by then.
     */
    synchronized boolean tryAcquire(Closeable socket, InetAddress source) {
        if (pending.count(source) >= limit / 4) {
            return false;
        }
        pending.add(source, socket).ifPresent(PendingHandshakes::close);
        afterDeadline.execute(() -> {
            if (pending.remove(source, socket)) {
                close(socket);
            }
        });
        return true;
    }

    void release(Closeable socket, InetAddress source) {
        pending.remove(source, socket);
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("peers=closing", e);
        }
    }

    /**
     * Drains a rejected connection before closing it. Closing with unread input sends a TCP reset,
     * which could discard the rejection message.
     */
    static void drainAndClose(Socket socket) {
        try (socket) {
            if (socket.isClosed()) {
                return;
            }
            socket.shutdownOutput();
            socket.setSoTimeout((int) DRAIN_TIMEOUT.toMillis());
            long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
            byte[] discarded = new byte[FrameHeader.BYTES];
            while (System.nanoTime() - deadline < 0
                    && socket.getInputStream().read(discarded) >= 0) {
                LOG.trace("peers=draining");
            }
        } catch (IOException e) {
            LOG.debug("peers=closing", e);
        }
    }
}
