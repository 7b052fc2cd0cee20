package dev.portolan.api.kube.watch;

import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;

import java.util.List;

/** A notification that wakes the thread of a watch. */
sealed interface WatchSignal {
    /** A batch of changes from the store. */
    record Changes(List<WatchEvent> events) implements WatchSignal {}

    /** The store subscription has ended, or the watch has fallen too far behind. */
    record StoreClosed(StoreException reason) implements WatchSignal {}

    /** The client has closed the connection. */
    record ClientDisconnected() implements WatchSignal {}
}
