package dev.portolan.control.engines.atomix;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Invokes an asynchronous operation and turns a synchronous exception into a failed future, so that
 * callers have only one error path.
 */
final class AsyncCalls {
    private AsyncCalls() {}

    static <T> CompletableFuture<T> invoke(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
