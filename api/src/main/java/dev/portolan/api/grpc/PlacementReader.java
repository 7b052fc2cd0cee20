package dev.portolan.api.grpc;

import dev.portolan.api.grpc.PlacementOperations.Watcher;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.workload.WorkloadRef;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Reads, watches and waits for the Placement objects that the scheduler writes. Performs no
 * authorization. Thread-safe.
 */
final class PlacementReader {
    private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(5);

    private final ResourceStore store;

    PlacementReader(ResourceStore store) {
        this.store = store;
    }

    /** Returns the current placement, using a linearizable read. */
    Optional<Placement> current(ResourceKey key) {
        return store.get(key, ReadConsistency.LINEARIZABLE)
                .map(found -> Placement.read(found.content()));
    }

    /**
     * Returns a workload's current placement.
     *
     * @throws RpcException if it has none
     */
    Placement find(WorkloadRef workload) {
        return current(Placement.key(workload)).orElseThrow(() -> notPlaced(workload, ""));
    }

    /**
     * Returns a workload's placement at a past revision.
     *
     * @throws RpcException if it had none
     */
    Placement find(WorkloadRef workload, Revision revision) {
        ResourceKey key = Placement.key(workload);
        return store.listAt(ResourceType.PLACEMENTS, key.namespace(), revision).items().stream()
                .filter(object -> object.key().equals(key))
                .findFirst()
                .map(object -> Placement.read(object.content()))
                .orElseThrow(() -> notPlaced(workload, " at revision " + revision));
    }

    private static RpcException notPlaced(WorkloadRef workload, String revisionSuffix) {
        return new RpcException(
                RpcException.Reason.NOT_FOUND,
                workload
                        + " has no placement in namespace "
                        + workload.namespace()
                        + revisionSuffix
                        + ": it does not exist, or no policy selects it");
    }

    /**
     * Waits for a decision based on the given workload revision or a later one. The scheduler does
     * not rewrite an unchanged decision, so after a timeout an older one counts if it still stands.
     *
     * @throws RpcException if there is no such decision
     */
    Placement awaitDecision(
            ResourceKey key, Revision workloadRevision, Predicate<Placement> stillStands) {
        CountDownLatch decided = new CountDownLatch(1);
        Watcher watcher =
                new Watcher() {
                    @Override
                    public void onDecision(Document placement, boolean removed, Revision revision) {
                        Placement.Spec spec = Placement.read(placement).spec();
                        if (placement.name().equals(key.name())
                                && !workloadRevision.isAfter(spec.basedOn())) {
                            decided.countDown();
                        }
                    }

                    @Override
                    public void onClosed(RuntimeException reason) {
                        decided.countDown();
                    }
                };
        try (Subscription subscription = watch(key.namespace(), Optional.empty(), watcher)) {
            decided.await(DECISION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(StoreException.Reason.UNAVAILABLE, "interrupted", e);
        }
        return current(key)
                .filter(found ->
                        !workloadRevision.isAfter(found.spec().basedOn())
                                || stillStands.test(found))
                .orElseThrow(() ->
                        new RpcException(
                                RpcException.Reason.UNDECIDED,
                                "the object is stored, but no decision was made within "
                                        + DECISION_TIMEOUT.toSeconds()
                                        + " s"));
    }

    /**
     * Subscribes to placement decisions.
     *
     * @param afterRevision the revision to resume after; empty to receive the current placements
     *     first
     */
    Subscription watch(Namespace namespace, Optional<Revision> afterRevision, Watcher watcher) {
        Revision start = afterRevision.orElseGet(() -> sendCurrent(namespace, watcher));
        return store.watch(
                List.of(ResourceType.PLACEMENTS), namespace, start, new DecisionFilter(watcher));
    }

    /**
     * Sends the current placements and returns their revision. Only the last event carries that
     * revision; otherwise a client that resumed after an earlier event would miss the rest.
     */
    private Revision sendCurrent(Namespace namespace, Watcher watcher) {
        ResourceList list =
                store.list(ResourceType.PLACEMENTS, namespace, ReadConsistency.LINEARIZABLE);
        for (int i = 0; i < list.items().size(); i++) {
            boolean last = i == list.items().size() - 1;
            watcher.onDecision(
                    list.items().get(i).content(), false, last ? list.revision() : Revision.ZERO);
        }
        return list.revision();
    }

    /** Forwards changed decisions and drops status updates from member clusters. */
    private record DecisionFilter(Watcher watcher) implements WatchListener {
        @Override
        public void onEvents(List<WatchEvent> events) {
            for (WatchEvent event : events) {
                boolean removed = event.type() == WatchEvent.Type.DELETED;
                if (removed || changesDecision(event)) {
                    watcher.onDecision(event.object().content(), removed, event.revision());
                }
            }
        }

        @Override
        public void onClosed(StoreException reason) {
            watcher.onClosed(reason);
        }

        private static boolean changesDecision(WatchEvent event) {
            Document current = event.object().content();
            Optional<Document> before = event.previous().map(StoredObject::content);
            return before.map(previous ->
                            !previous.at("spec").equals(current.at("spec"))
                                    || !previous.at("status", "reason")
                                            .equals(current.at("status", "reason")))
                    .orElse(true);
        }
    }
}
