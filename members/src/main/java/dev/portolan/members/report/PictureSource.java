package dev.portolan.members.report;

import dev.portolan.model.resource.ResourceStore;

import org.jspecify.annotations.Nullable;

/**
 * A lazily loaded {@link FederationPicture} that all member loops share until the store changes. Thread-safe.
 */
public final class PictureSource {
    private final ResourceStore store;
    private @Nullable FederationPicture current;

    public PictureSource(ResourceStore store) {
        this.store = store;
    }

    /**
 * Discards the snapshot, so that the next {@link #get} reads the store again.
 */
    public synchronized void invalidate() {
        current = null;
    }

    public synchronized FederationPicture get() {
        FederationPicture picture = current;
        if (picture == null) {
            picture = FederationPicture.read(store);
            current = picture;
        }
        return picture;
    }
}
