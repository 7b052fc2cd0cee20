package dev.portolan.control.engines.leader;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A batcher for ReadIndex requests. While one round of leadership confirmation is in flight, new
 * requests share the next round. They cannot use the current one, whose index may miss a recently
 * acknowledged write. Thread-safe.
 */
public final class ReadIndexBatcher {
    private final Supplier<CompletableFuture<Long>> startRound;
    // guarded by this
    private boolean running;
    private @Nullable CompletableFuture<Long> nextRound;

    /**
     * Creates a batcher.
     *
     * @param startRound starts a round, which must complete in bounded time
     */
    public ReadIndexBatcher(Supplier<CompletableFuture<Long>> startRound) {
        this.startRound = startRound;
    }

    /** Returns the result of a round that starts no earlier than this call. */
    public CompletableFuture<Long> readIndex() {
        CompletableFuture<Long> result;
        synchronized (this) {
            if (running) {
                if (nextRound == null) {
                    nextRound = new CompletableFuture<>();
                }
                return nextRound;
            }
            running = true;
            result = new CompletableFuture<>();
        }
        start(result);
        return result;
    }

    private void start(CompletableFuture<Long> result) {
        var _ =
                startRound
                        .get()
                        .whenComplete((index, error) -> {
                            startNext();
                            if (error == null) {
                                result.complete(index);
                            } else {
                                result.completeExceptionally(error);
                            }
                        });
    }

    private void startNext() {
        CompletableFuture<Long> queued;
        synchronized (this) {
            queued = nextRound;
            nextRound = null;
            running = queued != null;
        }
        if (queued != null) {
            start(queued);
        }
    }
}
