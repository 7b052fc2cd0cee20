package dev.portolan.control.placement;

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
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A work queue of placements that serves namespaces round-robin, so that the backlog of one delays another by at most one batch. A key is queued at most once. Deterministic and not thread-safe.
 */
final class FairWorkQueue {
    /**
 * The total cost that one namespace may have in the current batch and in flight. A simple decision costs 1.
 */
    static final int NAMESPACE_BUDGET = 256;

    /** The namespace that was served longest ago comes first. No queue is empty. */
    private final Map<Namespace, TreeSet<ResourceKey>> queues = new LinkedHashMap<>();

    private record Turn(Iterator<ResourceKey> keys, long spent) {}

    void add(ResourceKey key) {
        queues.computeIfAbsent(key.namespace(), _ -> new TreeSet<>()).add(key);
    }

    void addAll(Collection<ResourceKey> keys) {
        keys.forEach(this::add);
    }

    void remove(ResourceKey key) {
        TreeSet<ResourceKey> queue = queues.get(key.namespace());
        if (queue != null && queue.remove(key) && queue.isEmpty()) {
            queues.remove(key.namespace());
        }
    }

    void removeIf(Predicate<ResourceKey> condition) {
        queues.values().forEach(queue -> queue.removeIf(condition));
        queues.values().removeIf(TreeSet::isEmpty);
    }

    void clear() {
        queues.clear();
    }

    /** Removes up to {@code limit} keys that are not in flight, and returns them sorted. */
    List<ResourceKey> take(int limit, Set<ResourceKey> inFlight, ToLongFunction<ResourceKey> cost) {
        Deque<Turn> turns =
                turns(inFlight).limit(limit).collect(Collectors.toCollection(ArrayDeque::new));
        List<ResourceKey> taken = new ArrayList<>();
        while (taken.size() < limit && !turns.isEmpty()) {
            Turn turn = turns.remove();
            ResourceKey key = turn.keys().next();
            taken.add(key);
            long spent = turn.spent() + cost.applyAsLong(key);
            if (spent < NAMESPACE_BUDGET && turn.keys().hasNext()) {
                turns.add(new Turn(turn.keys(), spent));
            }
        }
        for (ResourceKey key : taken) {
            remove(key);
            TreeSet<ResourceKey> rest = queues.remove(key.namespace());
            if (rest != null) {
                queues.put(key.namespace(), rest);
            }
        }
        Collections.sort(taken);
        return taken;
    }

    /** Returns true if {@link #take} would return a key. */
    boolean hasReady(Set<ResourceKey> inFlight) {
        return turns(inFlight).findAny().isPresent();
    }

    private Stream<Turn> turns(Set<ResourceKey> inFlight) {
        if (queues.isEmpty()) {
            return Stream.empty();
        }
        Map<Namespace, Long> spent =
                inFlight.stream()
                        .collect(
                                Collectors.groupingBy(
                                        ResourceKey::namespace, Collectors.counting()));
        return queues.entrySet().stream()
                .map(entry ->
                        new Turn(
                                entry.getValue().stream()
                                        .filter(key -> !inFlight.contains(key))
                                        .iterator(),
                                spent.getOrDefault(entry.getKey(), 0L)))
                .filter(turn -> turn.spent() < NAMESPACE_BUDGET && turn.keys().hasNext());
    }
}
