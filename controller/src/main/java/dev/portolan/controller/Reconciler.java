package dev.portolan.controller;

import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;

import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The logic of one control loop. An instance starts without state, lives for at most one term as
 * leader, and has no thread or sleep of its own.
 *
 * @param <K> the unit of work, usually the {@code ResourceKey} of an object
 */
public interface Reconciler<K> {
    /** Returns the types to watch in the store. */
    default List<ResourceType> types() {
        return List.of();
    }

    /** Returns true to watch the whole store, whatever {@link #types} returns. */
    default boolean watchesAllTypes() {
        return false;
    }

    /**
     * Receives every existing object as added, and then every change. Calls are sequential, run
     * beside those of {@link #reconcile}, and must not block.
     *
     * @param enqueue requests a call of {@link #reconcile}; requests for one key coalesce
     */
    default void observe(WatchEvent event, Consumer<K> enqueue) {}

    /**
     * Subscribes to sources other than the store, such as the caches of members. It is called once,
     * before the first {@link #reconcile}, and the subscriptions are closed when this instance
     * ends.
     *
     * @param enqueue as in {@link #observe}; any thread may call it
     */
    default List<Subscription> subscribe(Consumer<K> enqueue) {
        return List.of();
    }

    /**
     * Compares the wanted and the actual state of a key. Must be idempotent. Calls for one key
     * never overlap; calls for different keys may. After an exception, the key is retried with
     * backoff.
     *
     * @throws InterruptedException if the term ends, or the call takes more than two minutes
     */
    ReconcileResult reconcile(K key) throws InterruptedException;

    /**
     * Returns the keys for one pass of the {@link ControllerAudit}, which can take hours. Override
     * it to find keys that were never woken, or to leave out those that must not run without a
     * change.
     *
     * @param reconciled keys that have run before
     */
    default Iterator<K> auditedKeys(List<K> reconciled) {
        return reconciled.iterator();
    }

    /** Tells the audit whether a key would now make a write that its result does not show. */
    default boolean differs(K key) {
        return false;
    }
}
