package dev.portolan.api.kube.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableList;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The part of a member's pod that one subresource lets a user change. Pure. */
enum PodChange {
    /** The labels and annotations, and the removal of the owners. */
    METADATA("update"),
    DEBUG("debug", "ephemeralContainers"),
    RESIZE("resize", "containers", "initContainers");

    private static final List<String> MAPS = List.of("labels", "annotations");
    private static final String OWNERS = "ownerReferences";

    private final String act;
    private final ImmutableList<String> specFields;

    PodChange(String act, String... specFields) {
        this.act = act;
        this.specFields = ImmutableList.copyOf(specFields);
    }

    static Optional<PodChange> ofSubresource(String name) {
        return switch (name) {
            case "ephemeralcontainers" -> Optional.of(DEBUG);
            case "resize" -> Optional.of(RESIZE);
            default -> Optional.empty();
        };
    }

    /** Returns the verb for the log. */
    String act() {
        return act;
    }

    /**
     * Returns the JSON merge patch for this part. Keys of Portolan's that {@code after} lacks stay.
     */
    ObjectNode patch(JsonNode before, JsonNode after) {
        ObjectNode patch = ResponseJson.newObject();
        for (String field : specFields) {
            JsonNode list = after.path("spec").path(field);
            if (!list.equals(before.path("spec").path(field))) {
                patch.withObject("/spec")
                        .set(field, list.isMissingNode() ? patch.arrayNode() : list);
            }
        }
        if (this == METADATA) {
            MAPS.forEach(map -> putChangedEntries(patch, "/metadata/" + map, before, after));
            if (after.path("metadata").path(OWNERS).isEmpty()
                    && before.path("metadata").has(OWNERS)) {
                patch.withObject("/metadata").putNull(OWNERS);
            }
        }
        return patch;
    }

    private static void putChangedEntries(
            ObjectNode patch, String pointer, JsonNode before, JsonNode after) {
        after.at(pointer)
                .forEachEntry((key, value) -> {
                    if (!value.equals(before.at(pointer).path(key))) {
                        if (isReserved(key)) {
                            throw ApiErrors.badRequest(
                                    key + " is Portolan's own; choose another key");
                        }
                        patch.withObject(pointer).set(key, value);
                    }
                });
        before.at(pointer)
                .forEachEntry((key, _) -> {
                    if (!after.at(pointer).has(key) && !isReserved(key)) {
                        patch.withObject(pointer).putNull(key);
                    }
                });
    }

    private static boolean isReserved(String key) {
        return key.startsWith(ResourceType.PORTOLAN_GROUP + "/");
    }

    /**
     * Returns a field that a write of the pod itself changes although it may not. A subresource
     * ignores such fields, as in Kubernetes.
     */
    Optional<String> refusedField(JsonNode before, JsonNode after) {
        return Stream.of("/spec", "/metadata/finalizers", "/metadata/" + OWNERS)
                .filter(pointer ->
                        this == METADATA && !before.at(pointer).equals(after.at(pointer)))
                .filter(pointer -> !pointer.endsWith(OWNERS) || !after.at(pointer).isEmpty())
                .map(pointer -> pointer.substring(1).replace('/', '.'))
                .findFirst();
    }
}
