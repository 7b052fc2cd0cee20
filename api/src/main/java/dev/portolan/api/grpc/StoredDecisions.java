package dev.portolan.api.grpc;

import dev.portolan.api.grpc.PlacementQueries.Watcher;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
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

/**
 * Reads, watches and waits for the Placement objects that the scheduler writes. Performs no authorization. Thread-safe.
 */
final class StoredDecisions {
    private static final Duration DECISION = Duration.ofSeconds(5);

    private final ResourceStore store;

    StoredDecisions(ResourceStore store) {
        this.store = store;
    }

    /**
 * Returns the current placement, using a linearizable read.
 */
    Optional<Placement> current(ResourceKey key) {
        return store.get(key, ReadLevel.LINEARIZABLE).map(found -> Placement.read(found.content()));
    }

    /**
 * Returns a workload's current placement.
 * @throws QueryException if it has none
 */
    Placement find(WorkloadRef workload) {
        return current(Placement.key(workload)).orElseThrow(() -> notPlaced(workload, ""));
    }

    /**
 * Returns a workload's placement at a past revision.
 * @throws QueryException if it had none
 */
    Placement find(WorkloadRef workload, Revision at) {
        ResourceKey key = Placement.key(workload);
        return store.listAt(ResourceType.PLACEMENTS, key.namespace(), at).items().stream()
                .filter(object -> object.key().equals(key))
                .findFirst()
                .map(object -> Placement.read(object.content()))
                .orElseThrow(() -> notPlaced(workload, " at revision " + at));
    }

    private static QueryException notPlaced(WorkloadRef workload, String when) {
        return new QueryException(
                QueryException.Reason.NOT_FOUND,
                workload
                        + " has no placement in namespace "
                        + workload.namespace()
                        + when
                        + ": it does not exist, or no policy selects it");
    }

    /**
 * Waits for a decision based on the given workload revision or a later one. On timeout, returns the existing placement, because the scheduler does not rewrite an unchanged decision.
 * @throws QueryException if there is still no placement
 */
    Placement await(ResourceKey key, Revision object) {
        CountDownLatch decided = new CountDownLatch(1);
        Watcher watcher =
                new Watcher() {
                    @Override
                    public void onDecision(Document placement, boolean removed, Revision revision) {
                        Placement.Spec spec = Placement.read(placement).spec();
                        if (placement.name().equals(key.name())
                                && !object.isAfter(spec.basedOn())) {
                            decided.countDown();
                        }
                    }

                    @Override
                    public void onEnd(RuntimeException reason) {
                        decided.countDown();
                    }
                };
        try (Subscription subscription = watch(key.namespace(), Optional.empty(), watcher)) {
            decided.await(DECISION.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(StoreException.Reason.UNAVAILABLE, "interrupted", e);
        }
        return current(key)
                .orElseThrow(() ->
                        new QueryException(
                                QueryException.Reason.UNDECIDED,
                                "the object is stored, but no decision was made within "
                                        + DECISION.toSeconds()
                                        + " s"));
    }

    /**
 * Subscribes to placement decisions.
 * @param from the revision to resume after; empty to receive the current placements first
 */
    Subscription watch(Namespace namespace, Optional<Revision> from, Watcher watcher) {
        Revision start = from.orElseGet(() -> sendCurrent(namespace, watcher));
        return store.watch(
                List.of(ResourceType.PLACEMENTS), namespace, start, new Changes(watcher));
    }

    /**
 * Sends the current placements and returns their revision. Only the last event carries that revision; otherwise a client that resumed after an earlier event would miss the rest.
 */
    private Revision sendCurrent(Namespace namespace, Watcher watcher) {
        ResourceList list = store.list(ResourceType.PLACEMENTS, namespace, ReadLevel.LINEARIZABLE);
        for (int i = 0; i < list.items().size(); i++) {
            boolean last = i == list.items().size() - 1;
            watcher.onDecision(
                    list.items().get(i).content(), false, last ? list.revision() : Revision.ZERO);
        }
        return list.revision();
    }

    /**
 * Forwards changed decisions and drops status updates from member clusters.
 */
    private record Changes(Watcher watcher) implements WatchListener {
        @Override
        public void onEvents(List<WatchEvent> events) {
            for (WatchEvent event : events) {
                boolean removed = event.type() == WatchEvent.Type.DELETED;
                if (removed || isNew(event)) {
                    watcher.onDecision(event.object().content(), removed, event.revision());
                }
            }
        }

        @Override
        public void onClosed(StoreException reason) {
            watcher.onEnd(reason);
        }

        private static boolean isNew(WatchEvent event) {
            Document now = event.object().content();
            Optional<Document> before = event.previous().map(StoredObject::content);
            return before.map(then ->
                            !then.at("spec").equals(now.at("spec"))
                                    || !then.at("status", "reason")
                                            .equals(now.at("status", "reason")))
                    .orElse(true);
        }
    }
}
