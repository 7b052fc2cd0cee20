package dev.portolan.members.connect;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Wakes a level-triggered loop when objects in the store change. The loop reads the whole state
 * again, so no events are queued or missed. Any thread may call {@link #raise}; only one thread may
 * wait.
 */
public final class StoreChangeSignal implements AutoCloseable {
    private final ResourceStore store;
    private final List<ResourceType> types;
    private final Predicate<WatchEvent> filter;
    private final LoopSignal signal = new LoopSignal();
    private ResourceStore.@Nullable Subscription subscription;
    private volatile boolean subscribed;

    /**
     * @param types the types to watch; empty for all
     * @param filter selects the changes that wake the loop; called for every event
     */
    public StoreChangeSignal(
            ResourceStore store, List<ResourceType> types, Predicate<WatchEvent> filter) {
        this.store = store;
        this.types = List.copyOf(types);
        this.filter = filter;
    }

    /** Wakes the loop without a change. */
    public void raise() {
        signal.raise();
    }

    /**
     * Waits until something has changed since the last call, or the timeout expires.
     *
     * @throws InterruptedException if the thread is interrupted
     */
    public void await(Duration timeout) throws InterruptedException {
        subscribe();
        signal.await(timeout);
    }

    private synchronized void subscribe() {
        if (subscribed) {
            return;
        }
        if (subscription != null) {
            subscription.close();
        }
        subscribed = true;
        try {
            subscription = store.watch(types, Namespace.NONE, store.revision(), new Listener());
        } catch (StoreException e) {
            subscribed = false;
        }
        signal.raise(); // changes may have been missed while there was no watch
    }

    @Override
    public synchronized void close() {
        if (subscription != null) {
            subscription.close();
        }
    }

    private final class Listener implements WatchListener {
        @Override
        public void onEvents(List<WatchEvent> events) {
            if (events.stream().filter(filter).count() > 0) {
                signal.raise();
            }
        }

        @Override
        public void onClosed(StoreException reason) {
            subscribed = false;
            signal.raise();
        }
    }
}
