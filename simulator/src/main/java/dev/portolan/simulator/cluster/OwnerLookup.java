package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.StoredObject;

import java.util.List;

/** Queries on {@code metadata.ownerReferences} for the simulated controllers. */
final class OwnerLookup {
    private OwnerLookup() {}

    /** Returns an object's owner references. */
    static List<JsonNode> of(StoredObject object) {
        return object.content().items("metadata", "ownerReferences");
    }

    static boolean controls(StoredObject owner, StoredObject object) {
        return of(object).stream()
                .anyMatch(reference ->
                        reference.path("controller").asBoolean()
                                && reference.path("uid").asText().equals(owner.content().uid()));
    }
}
