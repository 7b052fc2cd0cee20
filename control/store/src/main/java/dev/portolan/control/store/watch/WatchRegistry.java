package dev.portolan.control.store.watch;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The active watches, indexed by resource type so that an event is offered only to watches that may
 * match it. Not thread-safe; {@link LocalState} guards it with its lock.
 */
final class WatchRegistry {
    private final Map<ResourceType, Set<StoreWatch>> byType = new HashMap<>();
    private final Set<StoreWatch> allTypeWatches = new LinkedHashSet<>();

    void add(StoreWatch watch) {
        if (watch.types().isEmpty()) {
            allTypeWatches.add(watch);
        }
        watch.types()
                .forEach(type ->
                        byType.computeIfAbsent(type, newType -> new LinkedHashSet<>()).add(watch));
    }

    void remove(StoreWatch watch) {
        allTypeWatches.remove(watch);
        for (ResourceType type : watch.types()) {
            byType.computeIfPresent(
                    type,
                    (existingType, watches) -> {
                        watches.remove(watch);
                        return watches.isEmpty() ? null : watches;
                    });
        }
    }

    /**
     * Offers events to the watches and removes the watches that have ended.
     *
     * @param compactedRevision the revision up to which the history is compacted
     */
    void publish(List<WatchEvent> events, Revision compactedRevision) {
        List<StoreWatch> ended = new ArrayList<>();
        for (WatchEvent event : events) {
            offer(event, compactedRevision, allTypeWatches, ended);
            offer(
                    event,
                    compactedRevision,
                    byType.getOrDefault(event.object().key().type(), Set.of()),
                    ended);
        }
        ended.forEach(this::remove);
    }

    void terminateAll(StoreException reason) {
        allTypeWatches.forEach(watch -> watch.terminate(reason));
        byType.values().forEach(watches -> watches.forEach(watch -> watch.terminate(reason)));
        allTypeWatches.clear();
        byType.clear();
    }

    private static void offer(
            WatchEvent event,
            Revision compactedRevision,
            Set<StoreWatch> watches,
            List<StoreWatch> ended) {
        for (StoreWatch watch : watches) {
            if (!watch.offer(event, compactedRevision)) {
                ended.add(watch);
            }
        }
    }
}
