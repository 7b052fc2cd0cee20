package dev.portolan.benchmarks.members;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** A store watch that records the time of the first event whose object satisfies a condition. */
final class WatchStopwatch implements AutoCloseable {
    private final CompletableFuture<Long> matchedAtNanos = new CompletableFuture<>();
    private final ResourceStore.Subscription watch;
    private final String description;

    /**
     * Starts watching at the current revision.
     *
     * @param description the awaited event, for the timeout message
     */
    WatchStopwatch(
            ResourceStore store,
            ResourceType type,
            String description,
            Predicate<StoredObject> condition) {
        this.description = description;
        watch = store.watch(List.of(type), Namespace.NONE, store.revision(), listener(condition));
    }

    private WatchListener listener(Predicate<StoredObject> condition) {
        return new WatchListener() {
            @Override
            public void onEvents(List<WatchEvent> events) {
                long now = System.nanoTime();
                if (events.stream().map(WatchEvent::object).anyMatch(condition)) {
                    matchedAtNanos.complete(now);
                }
            }

            @Override
            public void onClosed(StoreException reason) {
                matchedAtNanos.completeExceptionally(reason);
            }
        };
    }

    /**
     * Waits for the event, and returns the milliseconds from {@code startNanos} to its arrival.
     *
     * @throws TimeoutException if no event matches in time
     */
    double awaitMillisSince(long startNanos, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return (matchedAtNanos.get(timeout.toMillis(), TimeUnit.MILLISECONDS) - startNanos)
                    / 1e6;
        } catch (TimeoutException e) {
            String message =
                    "timed out after " + timeout.toSeconds() + " s waiting for " + description;
            var described = new TimeoutException(message);
            described.initCause(e);
            throw described;
        }
    }

    @Override
    public void close() {
        watch.close();
    }
}
