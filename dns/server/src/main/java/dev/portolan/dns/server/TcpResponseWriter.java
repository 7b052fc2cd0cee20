package dev.portolan.dns.server;

import dev.portolan.dns.socket.NonBlockingStream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The output side of a {@link TcpConnection}, which tracks whether the client keeps up. Confined to
 * the event loop; other threads may wait on the futures passed to {@link #notifyOnFlush}.
 */
final class TcpResponseWriter {
    private final NonBlockingStream stream;

    /** The time of the first incomplete flush; empty if all output is flushed. */
    private Optional<Long> blockedSinceNanos = Optional.empty();

    /** The futures of the threads that wait for a complete flush. */
    private final List<CompletableFuture<Boolean>> flushWaiters = new ArrayList<>();

    TcpResponseWriter(NonBlockingStream stream) {
        this.stream = stream;
    }

    /** Writes the content of the buffer and clears it. */
    void sendAll(ByteBuffer output) throws IOException {
        if (output.position() > 0) {
            stream.write(output.flip());
            output.clear();
            flush();
        }
    }

    /** Writes a message. Bytes that the socket does not accept are queued for {@link #flush}. */
    void send(ByteBuffer message) throws IOException {
        stream.write(message);
    }

    /** Writes the queued bytes. Returns true if none remain. */
    boolean flush() throws IOException {
        if (!stream.flush()) {
            blockedSinceNanos = blockedSinceNanos.or(() -> Optional.of(System.nanoTime()));
            return false;
        }
        blockedSinceNanos = Optional.empty();
        flushWaiters.forEach(waiter -> waiter.complete(true));
        flushWaiters.clear();
        return true;
    }

    /**
     * Completes the future with true after the next complete flush, or with false if the connection
     * closes.
     */
    void notifyOnFlush(CompletableFuture<Boolean> waiter) {
        flushWaiters.add(waiter);
    }

    /** Releases the waiting threads because the connection is closed. */
    void abort() {
        flushWaiters.forEach(waiter -> waiter.complete(false));
        flushWaiters.clear();
    }

    /** Returns true if the socket's send buffer was full at the last flush. */
    boolean isBlocked() {
        return blockedSinceNanos.isPresent();
    }

    /**
     * Returns true if output has been blocked beyond the timeout.
     *
     * @param nowNanos the current {@link System#nanoTime}
     */
    boolean isBlockedLongerThan(Duration timeout, long nowNanos) {
        return blockedSinceNanos.isPresent()
                && nowNanos - blockedSinceNanos.get() > timeout.toNanos();
    }
}
