package dev.portolan.control.store.state;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The recent changes that serve watches and reads at past revisions, bounded by {@link
 * RetentionLimits#historyChanges} and {@link RetentionLimits#historyBytes}. Immutable.
 *
 * <p>The size is measured in three ways, because old and new replicas must evict identically during
 * a rolling upgrade. The two later measures apply only once all nodes support them, as the feature
 * level shows.
 *
 * @param changes the changes by revision
 * @param compactedRevision the revision after which the history is complete
 * @param bytes the estimated size ({@code Document.weight}) of the changed objects; always bounded
 * @param memoryBytes their size in memory; bounded from level {@code BOUNDED_MEMORY}
 * @param retainedBytes like {@code memoryBytes}, but counts the larger of each change's old and new
 *     version; bounded from level {@code PREVIOUS_VERSIONS}
 */
record WatchHistory(
        SequenceWindow<Change> changes,
        Revision compactedRevision,
        long bytes,
        long memoryBytes,
        long retainedBytes) {
    private static final int EVENT_OVERHEAD_BYTES = 256;

    static final WatchHistory EMPTY = startingAt(Revision.ZERO);

    /**
     * An event with a copy of its revision and sizes. Eviction reads only these, which avoids CPU
     * cache misses on the old event.
     */
    record Change(
            WatchEvent event, long revision, long weight, long memoryBytes, long retainedBytes) {
        static Change of(WatchEvent event) {
            long current = event.object().content().memoryBytes();
            long previous = event.previous().orElse(event.object()).content().memoryBytes();
            return new Change(
                    event,
                    event.revision().value(),
                    EVENT_OVERHEAD_BYTES + event.object().content().weight(),
                    EVENT_OVERHEAD_BYTES + current,
                    EVENT_OVERHEAD_BYTES + Math.max(current, previous));
        }
    }

    /** Returns an empty history that starts after the given revision. */
    static WatchHistory startingAt(Revision compactedRevision) {
        return new WatchHistory(SequenceWindow.empty(), compactedRevision, 0, 0, 0);
    }

    /** Adds a change and evicts the oldest changes that exceed the limits. */
    WatchHistory append(WatchEvent event, RetentionLimits limits) {
        Change change = Change.of(event);
        return new WatchHistory(
                        changes.with(change.revision(), change),
                        compactedRevision,
                        bytes + change.weight(),
                        memoryBytes + change.memoryBytes(),
                        retainedBytes + change.retainedBytes())
                .trimTo(limits);
    }

    /**
     * Adds a change, and also bounds the memory once {@link FeatureLevel#BOUNDED_MEMORY} is active.
     */
    WatchHistory append(WatchEvent event, StateMachineConfig config) {
        RetentionLimits limits = config.limits();
        WatchHistory next = append(event, limits);
        long maxRetainedBytes =
                config.level().includes(FeatureLevel.PREVIOUS_VERSIONS)
                        ? limits.historyBytes()
                        : Long.MAX_VALUE;
        return config.level().includes(FeatureLevel.BOUNDED_MEMORY)
                ? next.trimTo(limits, limits.historyBytes(), maxRetainedBytes)
                : next;
    }

    WatchHistory trimTo(RetentionLimits limits) {
        return trimTo(limits, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    private WatchHistory trimTo(
            RetentionLimits limits, long maxMemoryBytes, long maxRetainedBytes) {
        long retainedLeft = retainedBytes;
        long memoryLeft = memoryBytes;
        SequenceWindow<Change> retained = changes;
        long compactedUpTo = compactedRevision.value();
        long bytesLeft = bytes;
        while (retained.size() > limits.historyChanges()
                || ((bytesLeft > limits.historyBytes()
                                || memoryLeft > maxMemoryBytes
                                || retainedLeft > maxRetainedBytes)
                        && retained.size() > 1)) {
            Change oldest = retained.first().orElseThrow();
            retained = retained.dropUpTo(oldest.revision());
            compactedUpTo = oldest.revision();
            bytesLeft -= oldest.weight();
            memoryLeft -= oldest.memoryBytes();
            retainedLeft -= oldest.retainedBytes();
        }
        return retained.size() == changes.size()
                ? this
                : new WatchHistory(
                        retained, new Revision(compactedUpTo), bytesLeft, memoryLeft, retainedLeft);
    }

    boolean covers(Revision from) {
        return from.compareTo(compactedRevision) >= 0;
    }

    List<WatchEvent> eventsAfter(Revision from) {
        List<WatchEvent> events = new ArrayList<>();
        changes.visitAfter(from.value(), (change, revision) -> events.add(change.event()));
        return events;
    }

    /** Undoes the changes after {@code revision} in the current list of a type and namespace. */
    List<StoredObject> rewind(
            List<StoredObject> current, ResourceType type, Namespace namespace, Revision revision) {
        TreeMap<ResourceKey, StoredObject> items = new TreeMap<>();
        current.forEach(object -> items.put(object.key(), object));
        for (WatchEvent event : eventsAfter(revision).reversed()) {
            ResourceKey key = event.object().key();
            if (key.type().equals(type)
                    && (namespace.isNone() || key.namespace().equals(namespace))) {
                event.previous()
                        .ifPresentOrElse(before -> items.put(key, before), () -> items.remove(key));
            }
        }
        return List.copyOf(items.values());
    }

    /** Returns all retained events, oldest first. */
    List<WatchEvent> events() {
        return eventsAfter(Revision.ZERO);
    }
}
