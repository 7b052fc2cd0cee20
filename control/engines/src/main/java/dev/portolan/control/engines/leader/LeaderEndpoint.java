package dev.portolan.control.engines.leader;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The operations that only the leader can serve, whether it is this node or a peer. A future fails
 * with {@link NotLeaderException} or {@link
 * dev.portolan.control.raft.peer.PeerTransport.NotSentException} if the request definitely had no
 * effect.
 */
public interface LeaderEndpoint {
    /** Appends a command. The future completes with its index after it is committed. */
    CompletableFuture<Long> propose(byte[] command, Duration timeout);

    /** Requests an index that covers every write acknowledged before this call. */
    CompletableFuture<Long> readIndex(Duration timeout);

    /** Returns the cause of a {@link CompletionException}, or any other error unchanged. */
    static Throwable unwrap(Throwable error) {
        return error instanceof CompletionException && error.getCause() != null
                ? error.getCause()
                : error;
    }
}
