package dev.portolan.members.report;

import dev.portolan.model.resource.ResourceStore;

import org.jspecify.annotations.Nullable;

/**
 * A lazily loaded {@link FederationSnapshot} that all member loops share until the store changes.
 * Thread-safe.
 */
public final class FederationSnapshotCache {
    private final ResourceStore store;
    private @Nullable FederationSnapshot current;

    public FederationSnapshotCache(ResourceStore store) {
        this.store = store;
    }

    /** Discards the snapshot, so that the next {@link #get} reads the store again. */
    public synchronized void invalidate() {
        current = null;
    }

    public synchronized FederationSnapshot get() {
        FederationSnapshot snapshot = current;
        if (snapshot == null) {
            snapshot = FederationSnapshot.read(store);
            current = snapshot;
        }
        return snapshot;
    }
}
