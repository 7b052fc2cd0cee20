package dev.portolan.api.kube.watch;

import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchListener;

/** The collection behind one watch: a part of the store, or of the federated view. */
public interface WatchSource {
    /** Returns the current objects. */
    ResourceList list(ReadConsistency level);

    /**
     * Sends every change after a revision to the listener.
     *
     * @throws StoreException with {@link StoreException.Reason#EXPIRED} if those changes are not
     *     known
     */
    ResourceStore.Subscription subscribe(Revision from, WatchListener listener);

    /**
     * Returns false for an event's revision that marks no exact place in the stream. A bookmark
     * then follows at once.
     */
    default boolean isExact(Revision revision) {
        return true;
    }
}
