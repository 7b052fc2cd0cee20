package dev.portolan.control.log;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A batcher for ReadIndex requests. While one round of leadership confirmation is in flight, new requests share the next round. They cannot use the current one, whose index may miss a recently acknowledged write. Thread-safe.
 */
public final class ReadRounds {
    private final Supplier<CompletableFuture<Long>> round;
    // guarded by this
    private boolean running;
    private @Nullable CompletableFuture<Long> next;

    /**
 * Creates a batcher.
 * @param round starts a round, which must complete in bounded time
 */
    public ReadRounds(Supplier<CompletableFuture<Long>> round) {
        this.round = round;
    }

    /**
 * Returns the result of a round that starts no earlier than this call.
 */
    public CompletableFuture<Long> join() {
        CompletableFuture<Long> mine;
        synchronized (this) {
            if (running) {
                if (next == null) {
                    next = new CompletableFuture<>();
                }
                return next;
            }
            running = true;
            mine = new CompletableFuture<>();
        }
        start(mine);
        return mine;
    }

    private void start(CompletableFuture<Long> waiting) {
        var _ =
                round.get()
                        .whenComplete((index, error) -> {
                            startNext();
                            if (error == null) {
                                waiting.complete(index);
                            } else {
                                waiting.completeExceptionally(error);
                            }
                        });
    }

    private void startNext() {
        CompletableFuture<Long> following;
        synchronized (this) {
            following = next;
            next = null;
            running = following != null;
        }
        if (following != null) {
            start(following);
        }
    }
}
