package dev.portolan.scheduler.loop.queue;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A work queue of placements that serves namespaces round-robin, so that the backlog of one delays
 * another by at most one batch. A key is queued at most once. Deterministic and not thread-safe.
 */
public final class FairWorkQueue {
    /**
     * The total cost that one namespace may have in the current batch and in flight. A simple
     * decision costs 1.
     */
    static final int NAMESPACE_BUDGET = 256;

    /** The namespace that was served longest ago comes first. No queue is empty. */
    private final Map<Namespace, TreeSet<ResourceKey>> queues = new LinkedHashMap<>();

    private record NamespaceCursor(Iterator<ResourceKey> keys, long spentCost) {}

    public void add(ResourceKey key) {
        queues.computeIfAbsent(key.namespace(), _ -> new TreeSet<>()).add(key);
    }

    public void addAll(Collection<ResourceKey> keys) {
        keys.forEach(this::add);
    }

    void remove(ResourceKey key) {
        TreeSet<ResourceKey> queue = queues.get(key.namespace());
        if (queue != null && queue.remove(key) && queue.isEmpty()) {
            queues.remove(key.namespace());
        }
    }

    void clear() {
        queues.clear();
    }

    /** Removes up to {@code limit} keys that are not in flight, and returns them sorted. */
    public List<ResourceKey> poll(
            int limit, Set<ResourceKey> inFlight, ToLongFunction<ResourceKey> cost) {
        Deque<NamespaceCursor> cursors =
                cursors(inFlight).limit(limit).collect(Collectors.toCollection(ArrayDeque::new));
        List<ResourceKey> batch = new ArrayList<>();
        while (batch.size() < limit && !cursors.isEmpty()) {
            NamespaceCursor cursor = cursors.remove();
            ResourceKey key = cursor.keys().next();
            batch.add(key);
            long spentCost = cursor.spentCost() + cost.applyAsLong(key);
            if (spentCost < NAMESPACE_BUDGET && cursor.keys().hasNext()) {
                cursors.add(new NamespaceCursor(cursor.keys(), spentCost));
            }
        }
        for (ResourceKey key : batch) {
            remove(key);
            TreeSet<ResourceKey> rest = queues.remove(key.namespace());
            if (rest != null) {
                queues.put(key.namespace(), rest);
            }
        }
        Collections.sort(batch);
        return batch;
    }

    /** Returns true if {@link #poll} would return a key. */
    public boolean hasReady(Set<ResourceKey> inFlight) {
        return cursors(inFlight).findAny().isPresent();
    }

    private Stream<NamespaceCursor> cursors(Set<ResourceKey> inFlight) {
        if (queues.isEmpty()) {
            return Stream.empty();
        }
        Map<Namespace, Long> spentCost =
                inFlight.stream()
                        .collect(
                                Collectors.groupingBy(
                                        ResourceKey::namespace, Collectors.counting()));
        return queues.entrySet().stream()
                .map(entry ->
                        new NamespaceCursor(
                                entry.getValue().stream()
                                        .filter(key -> !inFlight.contains(key))
                                        .iterator(),
                                spentCost.getOrDefault(entry.getKey(), 0L)))
                .filter(cursor -> cursor.spentCost() < NAMESPACE_BUDGET && cursor.keys().hasNext());
    }
}
