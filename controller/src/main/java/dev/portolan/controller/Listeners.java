package dev.portolan.controller;

import dev.portolan.model.resource.ResourceStore.Subscription;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The subscribers to a cache that {@link Reconciler#subscribe reconcilers follow}. They run on the
 * thread that publishes, and must not block. Thread-safe.
 */
public final class Listeners<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    private final List<Consumer<T>> listeners = new CopyOnWriteArrayList<>();

    public Subscription add(Consumer<T> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Passes a change to every listener. One that throws is logged, and stops no other. */
    public void publish(T change) {
        for (Consumer<T> listener : listeners) {
            try {
                listener.accept(change);
            } catch (RuntimeException e) {
                LOG.error("event=listener-failed", e);
            }
        }
    }
}
