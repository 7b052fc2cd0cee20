package dev.portolan.controller;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;

import java.util.List;
import java.util.function.Consumer;

/**
 * The logic of one control loop. An instance starts without state, lives for at most one term as
 * leader, and has no thread or sleep of its own.
 *
 * @param <K> the unit of work, usually the {@code ResourceKey} of an object
 */
public interface Reconciler<K> {
    /** Returns the types to watch; empty for all. */
    List<ResourceType> types();

    /**
     * Receives every existing object as added, and then every change. Calls are sequential, run
     * beside those of {@link #reconcile}, and must not block.
     *
     * @param enqueue requests a call of {@link #reconcile}; requests for one key coalesce
     */
    void observe(WatchEvent event, Consumer<K> enqueue);

    /**
     * Compares the wanted and the actual state of a key. Must be idempotent. Calls for one key
     * never overlap; calls for different keys may. After an exception, the key is retried with
     * backoff.
     *
     * @throws InterruptedException if the term ends, or the call takes more than two minutes
     */
    ReconcileResult reconcile(K key) throws InterruptedException;
}
