package dev.portolan.control.state;

import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.WatchEvent;

import java.util.ArrayList;
import java.util.List;

/**
 * The newest changes, within {@link Limits#historyChanges} and {@link Limits#historyBytes}.
 * Immutable.
 *
 * @param changes by their revisions
 * @param floor changes after this revision are all known
 * @param bytes about how much the changes' objects take
 * @param memoryBytes the same by {@code Document.memoryBytes}
 * @param retainedBytes as {@code memoryBytes}, with the larger of each change's two versions
 */
record History(
        Timeline<Change> changes,
        Revision floor,
        long bytes,
        long memoryBytes,
        long retainedBytes) {
    private static final int PER_EVENT = 256;

    static final History EMPTY = at(Revision.ZERO);

    /**
 * An event with a copy of its revision and sizes. Eviction reads only these, which avoids CPU cache misses on the old event.
 */
    record Change(
            WatchEvent event, long revision, long weight, long memoryBytes, long retainedBytes) {
        static Change of(WatchEvent event) {
            long current = event.object().content().memoryBytes();
            long previous = event.previous().orElse(event.object()).content().memoryBytes();
            return new Change(
                    event,
                    event.revision().value(),
                    PER_EVENT + event.object().content().weight(),
                    PER_EVENT + current,
                    PER_EVENT + Math.max(current, previous));
        }
    }

    /**
 * Returns an empty history that starts after the given revision.
 */
    static History at(Revision floor) {
        return new History(Timeline.empty(), floor, 0, 0, 0);
    }

    /**
 * Adds a change and evicts the oldest changes that exceed the limits.
 */
    History with(WatchEvent event, Limits limits) {
        Change change = Change.of(event);
        return new History(
                        changes.with(change.revision(), change),
                        floor,
                        bytes + change.weight(),
                        memoryBytes + change.memoryBytes(),
                        retainedBytes + change.retainedBytes())
                .within(limits);
    }

    /**
 * Adds a change, and also bounds the memory once {@link FeatureLevel#BOUNDED_MEMORY} is active.
 */
    History with(WatchEvent event, Agreement agreement) {
        Limits limits = agreement.limits();
        History next = with(event, limits);
        long maxRetainedBytes =
                agreement.level().includes(FeatureLevel.PREVIOUS_VERSIONS)
                        ? limits.historyBytes()
                        : Long.MAX_VALUE;
        return agreement.level().includes(FeatureLevel.BOUNDED_MEMORY)
                ? next.within(limits, limits.historyBytes(), maxRetainedBytes)
                : next;
    }

    History within(Limits limits) {
        return within(limits, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    private History within(Limits limits, long maxMemoryBytes, long maxRetainedBytes) {
        long retainedLeft = retainedBytes;
        long memoryLeft = memoryBytes;
        Timeline<Change> kept = changes;
        long from = floor.value();
        long left = bytes;
        while (kept.size() > limits.historyChanges()
                || ((left > limits.historyBytes()
                                || memoryLeft > maxMemoryBytes
                                || retainedLeft > maxRetainedBytes)
                        && kept.size() > 1)) {
            Change oldest = kept.first().orElseThrow();
            kept = kept.after(oldest.revision());
            from = oldest.revision();
            left -= oldest.weight();
            memoryLeft -= oldest.memoryBytes();
            retainedLeft -= oldest.retainedBytes();
        }
        return kept.size() == changes.size()
                ? this
                : new History(kept, new Revision(from), left, memoryLeft, retainedLeft);
    }

    boolean reaches(Revision from) {
        return from.compareTo(floor) >= 0;
    }

    List<WatchEvent> after(Revision from) {
        List<WatchEvent> found = new ArrayList<>();
        changes.visitAfter(from.value(), (change, revision) -> found.add(change.event()));
        return found;
    }

    /**
 * Returns all retained events, oldest first.
 */
    List<WatchEvent> events() {
        return after(Revision.ZERO);
    }
}
