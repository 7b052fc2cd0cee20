package dev.portolan.model.resource;

import java.util.List;

/**
 * The callback of a watch on the {@link ResourceStore}. Calls arrive in order, one at a time, and
 * never while the store holds a lock. A listener that falls too far behind is closed with {@link
 * StoreException.Reason#EXPIRED}.
 */
public interface WatchListener {
    /** Receives the next batch of matching changes, which is never empty. */
    void onEvents(List<WatchEvent> events);

    /**
     * Signals the end of the watch; no further calls follow. To resume, list again and watch from
     * the list's revision.
     */
    void onClosed(StoreException reason);
}
