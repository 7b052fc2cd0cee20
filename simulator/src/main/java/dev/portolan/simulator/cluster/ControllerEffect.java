package dev.portolan.simulator.cluster;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Write;

/**
 * A side effect requested by a simulated controller. {@link ControllerLoop} executes effects in
 * order.
 */
sealed interface ControllerEffect {
    /** Writes to the store. After a conflict, the controller decides again from fresh state. */
    record StoreWrite(Write write) implements ControllerEffect {}

    /** Creates a claim's directory, and keeps any existing content. */
    record CreateVolume(Namespace namespace, String claim) implements ControllerEffect {}

    /** Deletes a claim's directory. */
    record DeleteVolume(Namespace namespace, String claim) implements ControllerEffect {}

    /** Copies a claim's directory to a snapshot's directory. */
    record TakeSnapshot(Namespace namespace, String claim, String snapshot)
            implements ControllerEffect {}

    /** Fills a new claim's directory from a snapshot. */
    record RestoreSnapshot(Namespace namespace, String snapshot, String claim)
            implements ControllerEffect {}

    /** Deletes a snapshot's directory. */
    record DeleteSnapshot(Namespace namespace, String snapshot) implements ControllerEffect {}
}
