package dev.portolan.control.store;

import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import org.awaitility.Awaitility;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A watch listener that records its events and the reason the watch closed. */
public final class RecordingWatchListener implements WatchListener {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private final List<WatchEvent> events = new CopyOnWriteArrayList<>();
    final CompletableFuture<StoreException> closed = new CompletableFuture<>();

    @Override
    public void onEvents(List<WatchEvent> batch) {
        events.addAll(batch);
    }

    @Override
    public void onClosed(StoreException reason) {
        closed.complete(reason);
    }

    /** Waits until the watch ends, and returns the reason. */
    public StoreException awaitClosed() {
        Awaitility.await().atMost(TIMEOUT).until(closed::isDone);
        return closed.join();
    }

    public List<WatchEvent> await(int count) {
        Awaitility.await().atMost(TIMEOUT).until(() -> events.size() >= count);
        return List.copyOf(events);
    }
}
