package dev.portolan.propagation.desired;

import dev.portolan.controller.Controller;
import dev.portolan.controller.Listeners;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.propagation.apply.ControlSettings;
import dev.portolan.propagation.apply.KeptDeletions;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The snapshots of one term as leader. Controllers read the current one, and subscribe to the
 * changes. Thread-safe.
 */
public final class FederationFeed {
    private final Listeners<FederationChange> listeners = new Listeners<>();
    private volatile Optional<FederationSnapshot> current = Optional.empty();

    /** Returns the newest snapshot; empty until the whole store has been read. */
    public Optional<FederationSnapshot> current() {
        return current;
    }

    /** Sends every change to a listener, in order. The first is from the empty snapshot. */
    public synchronized ResourceStore.Subscription subscribe(Consumer<FederationChange> listener) {
        current.ifPresent(snapshot ->
                listener.accept(FederationChange.between(FederationSnapshot.EMPTY, snapshot)));
        return listeners.add(listener);
    }

    /**
     * Returns the controller that fills the feeds.
     *
     * @param feeds returns the feed of a term
     * @param deletions the deletions that this node has seen, also as a follower
     */
    public static Controller<ResourceKey> controller(
            Function<Term, FederationFeed> feeds, KeptDeletions deletions) {
        return Controller.of(
                "desired-state",
                Controller.Concurrency.PER_NAMESPACE,
                term -> feeds.apply(term).new Indexer(deletions));
    }

    private synchronized void publish(FederationSnapshot snapshot) {
        FederationSnapshot before = current.orElse(FederationSnapshot.EMPTY);
        current = Optional.of(snapshot);
        listeners.publish(FederationChange.between(before, snapshot));
    }

    /** Has one key, so that each snapshot shows all changes up to one revision. */
    private final class Indexer implements Reconciler<ResourceKey> {
        private static final ResourceKey ALL = ResourceKey.of(ResourceType.PLACEMENTS, "");

        private final KeptDeletions deletions = new KeptDeletions();
        private FederationIndex index = new FederationIndex();

        /** Guarded by this, together with the deletions. */
        private PersistentMap<ResourceKey, StoredObject> objects = PersistentMap.empty();

        /**
         * The source of the deletions before the first list. Its watch may deliver them after that
         * list.
         */
        private final KeptDeletions earlier;

        private PersistentMap<ResourceKey, StoredObject> merged = PersistentMap.empty();

        Indexer(KeptDeletions earlier) {
            this.earlier = earlier;
        }

        @Override
        public List<ResourceStore.Subscription> subscribe(Consumer<ResourceKey> enqueue) {
            return List.of(earlier.subscribe(_ -> enqueue.accept(ALL)));
        }

        @Override
        public boolean watchesAllTypes() {
            return true;
        }

        @Override
        public synchronized void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
            ResourceKey key = event.object().key();
            if (FederationSnapshot.includes(key.type()) && !isPolicyStatus(event)) {
                objects =
                        event.type() == WatchEvent.Type.DELETED
                                ? objects.without(key)
                                : objects.with(key, event.object());
                enqueue.accept(ALL);
                deletions.onStoreEvent(event, objects::find);
            }
        }

        /**
         * A policy's status counts its workloads, so it changes with each new one. Propagation
         * reads only its author, and would derive all of them again.
         */
        private static boolean isPolicyStatus(WatchEvent event) {
            return event.type() == WatchEvent.Type.MODIFIED
                    && ControlSettings.isPolicy(event.object().key())
                    && event.previous()
                            .map(StoredObject::content)
                            .filter(event.object().content()::equalsIgnoringStatus)
                            .map(before -> before.at("status", PolicyAuthor.FIELD))
                            .filter(
                                    event.object().content().at("status", PolicyAuthor.FIELD)
                                            ::equals)
                            .isPresent();
        }

        @Override
        public ReconcileResult reconcile(ResourceKey all) {
            PersistentMap<ResourceKey, StoredObject> stored;
            PersistentMap<ResourceKey, StoredObject> deleted;
            synchronized (this) {
                PersistentMap<ResourceKey, StoredObject> known = earlier.objects();
                PersistentMap.changedKeys(merged, known).stream()
                        .flatMap(key -> known.find(key).stream())
                        .filter(object ->
                                !objects.containsKey(object.key())
                                        && !deletions.objects().containsKey(object.key()))
                        .forEach(deletions::remember);
                merged = known;
                stored = objects;
                deleted = deletions.objects();
            }
            try {
                publish(index.update(stored, deleted));
                return ReconcileResult.DONE;
            } catch (RuntimeException | StackOverflowError e) {
                index = new FederationIndex();
                throw e;
            }
        }
    }
}
