package dev.portolan.dns.server;

import dev.portolan.dns.socket.Link;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The output side of a {@link TcpConnection}, which tracks whether the client keeps up. Confined to the event loop; other threads may wait on the futures passed to {@link #tellWhenFetched}.
 */
final class TcpReplies {
    private final Link link;

    /**
 * The time of the first incomplete flush; empty if all output is flushed.
 */
    private Optional<Long> stuckSince = Optional.empty();

    /**
 * The futures of the threads that wait for a complete flush.
 */
    private final List<CompletableFuture<Boolean>> senders = new ArrayList<>();

    TcpReplies(Link link) {
        this.link = link;
    }

    /**
 * Writes the content of the buffer and clears it.
 */
    void sendAll(ByteBuffer output) throws IOException {
        if (output.position() > 0) {
            link.write(output.flip());
            output.clear();
            areFetched();
        }
    }

    /**
 * Writes a message. Bytes that the socket does not accept are queued for {@link #areFetched}.
 */
    void send(ByteBuffer message) throws IOException {
        link.write(message);
    }

    /**
 * Writes the queued bytes. Returns true if none remain.
 */
    boolean areFetched() throws IOException {
        if (!link.flush()) {
            stuckSince = stuckSince.or(() -> Optional.of(System.nanoTime()));
            return false;
        }
        stuckSince = Optional.empty();
        senders.forEach(sender -> sender.complete(true));
        senders.clear();
        return true;
    }

    /**
 * Completes the future with true after the next complete flush, or with false if the connection closes.
 */
    void tellWhenFetched(CompletableFuture<Boolean> sender) {
        senders.add(sender);
    }

    /**
 * Releases the waiting threads because the connection is closed.
 */
    void giveUp() {
        senders.forEach(sender -> sender.complete(false));
        senders.clear();
    }

    /**
 * Returns true if the socket's send buffer was full at the last flush.
 */
    boolean areStuck() {
        return stuckSince.isPresent();
    }

    /**
 * Returns true if output has been blocked beyond the timeout.
 * @param now the current {@link System#nanoTime}
 */
    boolean areStuckForLongerThan(Duration patience, long now) {
        return stuckSince.isPresent() && now - stuckSince.get() > patience.toNanos();
    }
}
