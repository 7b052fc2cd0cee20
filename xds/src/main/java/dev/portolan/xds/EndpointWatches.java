package dev.portolan.xds;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import com.google.protobuf.Any;

import dev.portolan.controller.Listeners;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.imports.CallTarget;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The endpoints that clients watch. Those of one target and member are built once for all its
 * clients. Thread-safe.
 */
final class EndpointWatches {
    private static final int MAX_UNBUILT = 20_000;

    /**
     * @param name the target as the client writes it
     */
    record Key(String name, ClusterName caller) {
        CallTarget target() {
            return CallTarget.parse(name);
        }
    }

    private static final class Watch {
        final Set<Consumer<Any>> listeners = new HashSet<>();
        Optional<Any> endpoints = Optional.empty();
    }

    private final Listeners<Key> additions = new Listeners<>();

    /** Guarded by this. */
    private final Table<ServiceRef, Key, Watch> watches = HashBasedTable.create();

    /** Guarded by this. */
    private final SetMultimap<ClusterName, Key> byCaller = HashMultimap.create();

    /** The new keys in the work queue, even if their clients have gone. */
    private final Set<Key> unbuilt = ConcurrentHashMap.newKeySet();

    /**
     * Returns true while no watch should be added, because clients ask faster than this node
     * builds.
     */
    boolean isBusy() {
        return unbuilt.size() >= MAX_UNBUILT;
    }

    /** Sends the current endpoints and every later version to a listener, which must not block. */
    ResourceStore.Subscription watch(Key key, Consumer<Any> listener) {
        ServiceRef service = key.target().service();
        Watch watch;
        boolean isNew;
        synchronized (this) {
            isNew = byCaller.put(key.caller(), key);
            watch = watches.row(service).computeIfAbsent(key, _ -> new Watch());
            watch.listeners.add(listener);
            watch.endpoints.ifPresent(listener);
        }
        if (isNew) {
            unbuilt.add(key);
            additions.publish(key);
        }
        return () -> {
            synchronized (this) {
                if (watch.listeners.remove(listener) && watch.listeners.isEmpty()) {
                    watches.remove(service, key);
                    byCaller.remove(key.caller(), key);
                }
            }
        };
    }

    /** Announces the keys that are watched now or later. */
    ResourceStore.Subscription subscribe(Consumer<Key> listener) {
        ResourceStore.Subscription subscription = additions.add(listener);
        keys().forEach(listener);
        unbuilt.forEach(listener);
        return subscription;
    }

    private synchronized List<Key> keys() {
        return List.copyOf(byCaller.values());
    }

    synchronized List<Key> keysOf(ClusterName caller) {
        return List.copyOf(byCaller.get(caller));
    }

    synchronized List<Key> keysOf(ServiceRef service) {
        return List.copyOf(watches.row(service).keySet());
    }

    synchronized void publish(Key key, Any endpoints) {
        unbuilt.remove(key);
        Watch watch = watches.get(key.target().service(), key);
        if (watch != null && !watch.endpoints.equals(Optional.of(endpoints))) {
            watch.endpoints = Optional.of(endpoints);
            watch.listeners.forEach(listener -> listener.accept(endpoints));
        }
    }
}
