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
 * @param changes the changes by revision
 * @param compactedRevision the revision after which the history is complete
 * @param bytes the sum of the changes' sizes
 */
record WatchHistory(SequenceWindow<Change> changes, Revision compactedRevision, long bytes) {
    private static final int EVENT_OVERHEAD_BYTES = 256;

    static final WatchHistory EMPTY = startingAt(Revision.ZERO);

    /**
     * An event with a copy of its revision and size. Eviction reads only these, which avoids CPU
     * cache misses on the old event.
     *
     * @param bytes the memory of the larger of the object's old and new version
     */
    record Change(WatchEvent event, long revision, long bytes) {
        static Change of(WatchEvent event) {
            long current = event.object().content().memoryBytes();
            long previous = event.previous().orElse(event.object()).content().memoryBytes();
            return new Change(
                    event,
                    event.revision().value(),
                    EVENT_OVERHEAD_BYTES + Math.max(current, previous));
        }
    }

    /** Returns an empty history that starts after the given revision. */
    static WatchHistory startingAt(Revision compactedRevision) {
        return new WatchHistory(SequenceWindow.empty(), compactedRevision, 0);
    }

    /** Adds a change and evicts the oldest changes that exceed the limits. */
    WatchHistory append(WatchEvent event, RetentionLimits limits) {
        Change change = Change.of(event);
        return new WatchHistory(
                        changes.with(change.revision(), change),
                        compactedRevision,
                        bytes + change.bytes())
                .trimTo(limits);
    }

    WatchHistory trimTo(RetentionLimits limits) {
        SequenceWindow<Change> retained = changes;
        long compactedUpTo = compactedRevision.value();
        long bytesLeft = bytes;
        while (retained.size() > limits.historyChanges()
                || (bytesLeft > limits.historyBytes() && retained.size() > 1)) {
            Change oldest = retained.first().orElseThrow();
            retained = retained.dropUpTo(oldest.revision());
            compactedUpTo = oldest.revision();
            bytesLeft -= oldest.bytes();
        }
        return retained.size() == changes.size()
                ? this
                : new WatchHistory(retained, new Revision(compactedUpTo), bytesLeft);
    }

    /** Returns false also for a revision that was skipped, which only a lost state has had. */
    boolean covers(Revision from) {
        return from.equals(compactedRevision) || changes.get(from.value()).isPresent();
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
