package dev.portolan.control.log;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The operations that only the leader can serve, whether it is this node or a peer. A future fails with {@link NotLeaderException} or {@link dev.portolan.control.peer.PeerTransport.NotSentException} if the request definitely had no effect.
 */
public interface Leader {
    /**
 * Appends a command. The future completes with its index after it is committed.
 */
    CompletableFuture<Long> append(byte[] command, Duration patience);

    /**
 * Requests an index that covers every write acknowledged before this call.
 */
    CompletableFuture<Long> confirmedIndex(Duration patience);

    /**
 * Returns the cause of a {@link CompletionException}, or any other error unchanged.
 */
    static Throwable cause(Throwable error) {
        return error instanceof CompletionException && error.getCause() != null
                ? error.getCause()
                : error;
    }
}
