package dev.portolan.dns.catalog;

import dev.portolan.discovery.catalog.CatalogBuilder;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists and watches the objects from which the service catalog is built, either in this node's
 * store or in a remote control cluster. One thread lists and watches.
 */
public interface CatalogListWatcher {
    /**
     * Lists all objects at a single revision.
     *
     * @throws StoreException if the objects cannot be read now
     */
    Listing list() throws InterruptedException;

    /**
     * Returns the file to serve from while the source is unreachable, or empty if none is needed.
     */
    default Optional<CatalogCacheFile> cacheFile() {
        return Optional.empty();
    }

    /** The objects of {@link CatalogBuilder#TYPES} at a revision. */
    record Listing(Revision revision, List<StoredObject> objects) {
        public Listing {
            objects = List.copyOf(objects);
        }
    }

    /**
     * Watches for changes after the most recent listing, until the subscription is closed.
     *
     * @throws StoreException if the revision of that listing has expired
     */
    ResourceStore.Subscription watch(WatchListener listener);

    /**
     * Returns true if a quorum, or a node that is backed by one, is reachable. A separate thread
     * calls this periodically, and the call may block for several seconds.
     */
    boolean isConfirmed();

    /** Returns an implementation that reads this node's copy of a store. */
    static CatalogListWatcher forStore(ResourceStore store) {
        return new CatalogListWatcher() {
            private Revision listedRevision = Revision.ZERO;

            @Override
            public Listing list() {
                ResourceType firstType = CatalogBuilder.TYPES.getFirst();
                ResourceList exports = store.list(firstType, Namespace.NONE, ReadConsistency.LOCAL);
                List<StoredObject> objects = new ArrayList<>(exports.items());
                for (ResourceType type : CatalogBuilder.TYPES) {
                    if (!type.equals(firstType)) {
                        objects.addAll(
                                store.listAt(type, Namespace.NONE, exports.revision()).items());
                    }
                }
                listedRevision = exports.revision();
                return new Listing(listedRevision, objects);
            }

            @Override
            public boolean isConfirmed() {
                return store.hasQuorum();
            }

            @Override
            public ResourceStore.Subscription watch(WatchListener listener) {
                return store.watch(
                        CatalogBuilder.TYPES,
                        Namespace.NONE,
                        listedRevision,
                        new BatchingListener(listener));
            }
        };
    }

    /**
     * A listener that delivers events immediately and then sleeps, so that later events arrive as
     * one batch. At a thousand changes per second, waking up for each would slow the query threads
     * more than applying the changes does.
     */
    record BatchingListener(WatchListener listener) implements WatchListener {
        @Override
        public void onEvents(List<WatchEvent> events) {
            listener.onEvents(events);
            try {
                Thread.sleep(CatalogInformer.DEBOUNCE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void onClosed(StoreException reason) {
            listener.onClosed(reason);
        }
    }
}
