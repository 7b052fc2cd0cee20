package dev.portolan.simulator.cluster;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Write;

/**
 * A side effect requested by a simulated controller. {@link ControllerLoop} executes effects in order.
 */
sealed interface Effect {
    /**
 * Writes to the store. After a conflict, the controller decides again from fresh state.
 */
    record Put(Write write) implements Effect {}

    /**
 * Creates a claim's directory, and keeps any existing content.
 */
    record MakeFolder(Namespace namespace, String claim) implements Effect {}

    /**
 * Deletes a claim's directory.
 */
    record DropFolder(Namespace namespace, String claim) implements Effect {}

    /**
 * Copies a claim's directory to a snapshot's directory.
 */
    record CutSnapshot(Namespace namespace, String claim, String snapshot) implements Effect {}

    /**
 * Fills a new claim's directory from a snapshot.
 */
    record RestoreSnapshot(Namespace namespace, String snapshot, String claim) implements Effect {}

    /**
 * Deletes a snapshot's directory.
 */
    record DropSnapshot(Namespace namespace, String snapshot) implements Effect {}
}
