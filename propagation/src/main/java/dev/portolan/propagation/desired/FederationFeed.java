package dev.portolan.propagation.desired;

import dev.portolan.controller.Controller;
import dev.portolan.controller.Listeners;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.control.Term;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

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

    /** Sends one object's key to a listener whenever a snapshot has another version of it. */
    public ResourceStore.Subscription subscribe(ResourceKey key, Consumer<ResourceKey> listener) {
        return subscribe(
                change -> Optional.of(key).filter(change.objects()::contains).ifPresent(listener));
    }

    /**
     * Returns the controller that fills the feeds.
     *
     * @param feeds returns the feed of a term
     */
    public static Controller<ResourceKey> controller(Function<Term, FederationFeed> feeds) {
        return Controller.of(
                "desired-state",
                Controller.Concurrency.PER_NAMESPACE,
                term -> feeds.apply(term).new Indexer());
    }

    private synchronized void publish(FederationSnapshot snapshot) {
        FederationSnapshot before = current.orElse(FederationSnapshot.EMPTY);
        current = Optional.of(snapshot);
        listeners.publish(FederationChange.between(before, snapshot));
    }

    /** Has one key, so that each snapshot shows all changes up to one revision. */
    private final class Indexer implements Reconciler<ResourceKey> {
        private static final ResourceKey ALL = ResourceKey.of(ResourceType.PLACEMENTS, "");

        private FederationIndex index = new FederationIndex();

        /** Written only by {@link #observe}. */
        private volatile PersistentMap<ResourceKey, StoredObject> objects = PersistentMap.empty();

        @Override
        public boolean watchesAllTypes() {
            return true;
        }

        @Override
        public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
            ResourceKey key = event.object().key();
            if (FederationSnapshot.includes(key.type()) && !isPolicyStatus(event)) {
                var before = objects;
                objects =
                        event.type() == WatchEvent.Type.DELETED
                                ? before.without(key)
                                : before.with(key, event.object());
                enqueue.accept(ALL);
            }
        }

        /**
         * A policy's status counts its workloads, so it changes with each new one. Propagation
         * reads only its author, and would derive all of them again.
         */
        private static boolean isPolicyStatus(WatchEvent event) {
            return event.type() == WatchEvent.Type.MODIFIED
                    && PlacementPolicy.isType(event.object().key().type())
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
            try {
                publish(index.update(objects));
                return ReconcileResult.DONE;
            } catch (RuntimeException | StackOverflowError e) {
                index = new FederationIndex();
                throw e;
            }
        }
    }
}
