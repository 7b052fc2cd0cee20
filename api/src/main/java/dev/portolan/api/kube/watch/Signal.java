package dev.portolan.api.kube.watch;

import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;

import java.util.List;

/**
 * A notification that wakes the thread of a watch.
 */
sealed interface Signal {
    /**
 * A batch of changes from the store.
 */
    record Changes(List<WatchEvent> events) implements Signal {}

    /**
 * The store subscription has ended, or the watch has fallen too far behind.
 */
    record StoreClosed(StoreException reason) implements Signal {}

    /**
 * The client has closed the connection.
 */
    record ClientGone() implements Signal {}
}
