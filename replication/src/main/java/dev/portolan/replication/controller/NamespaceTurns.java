package dev.portolan.replication.controller;

import dev.portolan.model.resource.Namespace;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Shares a limit among namespaces, so that none crowds out another. Pure. */
final class NamespaceTurns {
    private NamespaceTurns() {}

    /** Takes the next item of each namespace in turn, up to a limit. */
    static <T> List<T> take(Collection<T> items, Function<T, Namespace> namespaceOf, int limit) {
        Map<Namespace, Integer> counts = new HashMap<>();
        return items.stream()
                .map(item ->
                        Map.entry(counts.merge(namespaceOf.apply(item), 1, Integer::sum), item))
                .sorted(Map.Entry.comparingByKey())
                .limit(limit)
                .map(Map.Entry::getValue)
                .toList();
    }
}
