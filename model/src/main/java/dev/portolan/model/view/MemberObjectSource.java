package dev.portolan.model.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The source of members' objects, on any control node. Thread-safe. Calls block, and throw {@link
 * MemberException} if the member is unreachable or refuses.
 */
public interface MemberObjectSource {
    /**
     * Lists a collection and then follows its changes, on the calling thread. Returns when a new
     * list is due.
     *
     * @param namespace {@link Namespace#NONE} for all namespaces
     */
    void listAndWatch(ClusterName member, ResourceType type, Namespace namespace, Listener listener)
            throws InterruptedException;

    /** Reads one page of a collection. A page of large objects has fewer than the limit. */
    Page list(ClusterName member, PageRequest request) throws InterruptedException;

    /** Reads an object and its owners from the member, without a cache. */
    Optional<MemberObject> get(ClusterName member, ResourceKey key) throws InterruptedException;

    /** Deletes an object with the given Kubernetes {@code DeleteOptions}. */
    void delete(ClusterName member, ResourceKey key, Document options) throws InterruptedException;

    /** Sends a {@code policy/v1} Eviction. */
    Reply evict(ClusterName member, ResourceKey pod, Document eviction) throws InterruptedException;

    /**
     * Sends a JSON merge patch.
     *
     * @param subresource empty for the object itself
     */
    Reply patch(
            ClusterName member, ResourceKey key, String subresource, Document patch, boolean dryRun)
            throws InterruptedException;

    /**
     * A member's answer to a write, unless it has refused Portolan's account.
     *
     * @param body the object, or a Status
     */
    record Reply(int code, Document body) {
        public boolean isSuccess() {
            return code / 100 == 2;
        }
    }

    /**
     * A request for one page.
     *
     * @param after the member's token from the previous page; empty for the first
     * @param findsTemplatesIn the namespaces in which to follow the objects' owners, which takes
     *     further requests
     */
    record PageRequest(
            ResourceType type,
            Namespace namespace,
            String labelSelector,
            String after,
            int limit,
            Predicate<Namespace> findsTemplatesIn) {}

    /**
     * One page of a member's collection.
     *
     * @param next the member's {@code continue} token; empty on the last page
     */
    record Page(List<MemberObject> items, String next) {}

    /** The receiver of one list and the changes after it. */
    interface Listener {
        /** Signals that the member has answered with a page, whose objects follow. */
        void onPage();

        /** Receives an object that was listed, added or modified. */
        void onObject(MemberObject object);

        /** Signals that the list is complete. */
        void onListed();

        void onDeleted(ResourceKey key);
    }
}
