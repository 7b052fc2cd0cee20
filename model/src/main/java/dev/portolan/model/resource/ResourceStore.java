package dev.portolan.model.resource;

import java.util.List;
import java.util.Optional;

/**
 * A versioned object store with transactions and watches, in the role that etcd has in Kubernetes.
 * It is backed by the control cluster's replicated state, or by memory in a simulated member
 * cluster.
 *
 * <p>Thread-safe. Calls block, and are meant for virtual threads.
 */
public interface ResourceStore {
    /** Returns the latest revision that this node has applied. */
    Revision revision();

    /**
     * Returns an object, if it exists.
     *
     * @throws StoreException if the read cannot be served at that consistency level
     */
    Optional<StoredObject> get(ResourceKey key, ReadConsistency level);

    /**
     * Lists the objects of a type in one namespace or, for {@link Namespace#NONE}, in all.
     *
     * @throws StoreException if the read cannot be served at that consistency level
     */
    ResourceList list(ResourceType type, Namespace namespace, ReadConsistency level);

    /** Returns an object from this node's copy, which may lag behind the leader's. */
    default Optional<StoredObject> getLocal(ResourceKey key) {
        return get(key, ReadConsistency.LOCAL);
    }

    /** Returns the content of the object that {@link #getLocal} finds. */
    default Optional<Document> localContent(ResourceKey key) {
        return getLocal(key).map(StoredObject::content);
    }

    /** Lists objects from this node's copy, which may lag behind the leader's. */
    default List<StoredObject> listLocal(ResourceType type, Namespace namespace) {
        return list(type, namespace, ReadConsistency.LOCAL).items();
    }

    /** Returns the contents of the objects that {@link #listLocal} finds. */
    default List<Document> localContents(ResourceType type, Namespace namespace) {
        return listLocal(type, namespace).stream().map(StoredObject::content).toList();
    }

    /**
     * Lists the objects as of a past revision.
     *
     * @throws StoreException with {@link StoreException.Reason#EXPIRED} if that revision has been
     *     compacted
     */
    ResourceList listAt(ResourceType type, Namespace namespace, Revision revision);

    /** Returns the types that have at least one object. */
    List<ResourceType> types();

    /**
     * Returns true if a quorum is available, as probed by a linearizable read. May block for
     * seconds.
     */
    default boolean hasQuorum() {
        try {
            get(
                    new ResourceKey(ResourceType.MEMBER_CLUSTERS, Namespace.NONE, "any"),
                    ReadConsistency.LINEARIZABLE);
            return true;
        } catch (StoreException e) {
            return e.reason() != StoreException.Reason.UNAVAILABLE;
        }
    }

    /**
     * Applies all writes atomically, and returns once they are durable and visible on this node.
     * Each key may occur only once in a transaction.
     *
     * @throws StoreException if the write failed or its outcome is unknown; see the reason
     */
    WriteOutcome write(List<Write> transaction);

    /** Applies a transaction of one write. */
    default WriteOutcome write(Write write) {
        return write(List.of(write));
    }

    /**
     * Sends every change after {@code from} to {@code listener} until the subscription is closed.
     *
     * @param types the types to watch; empty for all
     * @param namespace one namespace, or {@link Namespace#NONE} for all
     * @throws StoreException with {@link StoreException.Reason#EXPIRED} if {@code from} has been
     *     compacted
     */
    Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener);

    /** A running watch. */
    interface Subscription extends AutoCloseable {
        /**
         * Ends the watch. No listener call starts after this returns, but one in progress may still
         * finish.
         */
        @Override
        void close();

        /**
         * Returns a recent revision up to which the listener has received every matching change.
         * Empty if that is not known, for example during a delivery.
         */
        default Optional<Revision> progress() {
            return Optional.empty();
        }
    }
}
