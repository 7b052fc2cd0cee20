package dev.portolan.api.history;

import com.google.common.cache.CacheBuilder;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.RolloutHistory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentMap;

/**
 * Derives the current ReplicaSet or ControllerRevision from a workload and its changes.
 * Thread-safe.
 */
public final class CurrentRevisions {
    /**
     * The revisions that are in use, by the identity of their workload's content. Without this
     * sharing, each open list and watch would hold, and compute, a copy of every pod template.
     */
    private static final ConcurrentMap<Document, Document> IN_USE =
            CacheBuilder.newBuilder().weakKeys().weakValues().<Document, Document>build().asMap();

    private CurrentRevisions() {}

    /** Returns the current revision, which has the workload's resourceVersion. */
    static Optional<StoredObject> of(StoredObject workload) {
        return RolloutKind.of(workload.key().type())
                .filter(_ -> WorkloadRevision.hasHistory(workload.key()))
                .map(kind -> derive(kind, workload));
    }

    /**
     * Returns a Deployment's ReplicaSet with a revision number, or empty if the history may have
     * dropped it. A number that a rollback has replaced stands for the current one. Only a past
     * number takes a list.
     */
    public static Optional<Document> numbered(
            StoredObject deployment, long number, ResourceStore store) {
        if (number == RolloutHistory.numberOfDeployment(deployment.content())) {
            return of(deployment).map(StoredObject::content);
        }
        List<StoredObject> past =
                WorkloadRevision.entriesNamedFor(
                                deployment.key(),
                                store.listLocal(
                                        ResourceType.REPLICA_SETS, deployment.key().namespace()))
                        .toList();
        return past.stream()
                .filter(entry -> WorkloadRevision.numberOfEntry(entry.content()) == number)
                .findFirst()
                .or(() ->
                        of(deployment)
                                .filter(_ ->
                                        past.size() < HistoryUpdate.limitOf(deployment.content())))
                .map(StoredObject::content);
    }

    private static StoredObject derive(RolloutKind kind, StoredObject workload) {
        Document current =
                IN_USE.computeIfAbsent(
                        workload.content(),
                        content ->
                                Document.packed(
                                        WorkloadRevision.of(kind, workload.key(), content)
                                                .asCurrent()
                                                .toBytes()));
        return StoredObject.derived(
                new ResourceKey(kind.historyType(), workload.key().namespace(), current.name()),
                workload.revision(),
                current);
    }

    /** Returns the changes of the current revision that a change of its workload implies. */
    static List<WatchEvent> eventsOf(WatchEvent event) {
        boolean deleted = event.type() == WatchEvent.Type.DELETED;
        Optional<StoredObject> before =
                (deleted ? Optional.of(event.object()) : event.previous())
                        .flatMap(CurrentRevisions::of);
        Optional<StoredObject> after = deleted ? Optional.empty() : of(event.object());
        if (before.isPresent()
                && after.isPresent()
                && before.get().key().equals(after.get().key())) {
            return before.get().content().equals(after.get().content())
                    ? List.of()
                    : List.of(
                            new WatchEvent(
                                    WatchEvent.Type.MODIFIED,
                                    event.revision(),
                                    after.get(),
                                    before));
        }
        List<WatchEvent> events = new ArrayList<>();
        before.ifPresent(old ->
                events.add(new WatchEvent(WatchEvent.Type.DELETED, event.revision(), old, before)));
        after.ifPresent(next ->
                events.add(
                        new WatchEvent(
                                WatchEvent.Type.ADDED, event.revision(), next, Optional.empty())));
        return events;
    }
}
