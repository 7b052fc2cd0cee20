package dev.portolan.model.placement;

import dev.portolan.model.resource.Document;

/** A dry run of the scheduler for one manifest. It writes nothing. Blocking and thread-safe. */
@FunctionalInterface
public interface PlacementPreview {
    /**
     * Schedules a manifest as if it had just been stored.
     *
     * @throws dev.portolan.model.resource.DocumentException if the manifest is invalid
     * @throws dev.portolan.model.resource.StoreException if the state of the clusters cannot be
     *     read
     */
    Result preview(Document manifest);

    sealed interface Result {}

    /** The plan that would be committed. */
    record Planned(Plan plan) implements Result {}

    /** No policy selects the manifest, so it would not be propagated. */
    record NotSelected(String message) implements Result {}
}
