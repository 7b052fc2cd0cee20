package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Restricts the update of a propagated Pod to the fields that Kubernetes lets change. The member's
 * admission plugins and scheduler add to a Pod's spec, and an apply that undid one of their changes
 * would be refused. Pure.
 */
final class PodUpdates {
    private PodUpdates() {}

    /** Returns true for a path in the spec, where a difference from the manifest is not drift. */
    static boolean isInSpec(String path) {
        return path.startsWith("spec.");
    }

    /**
     * Returns the manifest with the live spec, plus the permitted changes if the manifest is new.
     */
    static Document over(Document live, Document manifest) {
        ObjectNode spec = live.at("spec").deepCopy();
        // These have their own subresource and field manager.
        spec.remove("ephemeralContainers");
        JsonNode wanted = manifest.at("spec");
        if (!ManagedMetadata.contentDigest(live).equals(ManagedMetadata.contentDigest(manifest))) {
            copyImages(wanted.path("containers"), spec.path("containers"));
            copyImages(wanted.path("initContainers"), spec.path("initContainers"));
            addTolerations(wanted, spec);
            if (wanted.has("activeDeadlineSeconds")) {
                spec.set("activeDeadlineSeconds", wanted.get("activeDeadlineSeconds"));
            }
        }
        // Gates can only be removed. Server-side apply keeps those that another manager owns.
        if (spec.get("schedulingGates") instanceof ArrayNode gates) {
            gates.removeIf(
                    gate -> wanted.path("schedulingGates").valueStream().noneMatch(gate::equals));
        }
        return manifest.edit(root -> root.set("spec", spec));
    }

    private static void copyImages(JsonNode from, JsonNode to) {
        Map<String, String> images = new HashMap<>();
        from.forEach(container ->
                images.put(container.path("name").asText(), container.path("image").asText()));
        for (JsonNode container : to) {
            String image = images.get(container.path("name").asText());
            if (image != null) {
                ((ObjectNode) container).put("image", image);
            }
        }
    }

    private static void addTolerations(JsonNode wanted, ObjectNode spec) {
        Set<JsonNode> present = spec.path("tolerations").valueStream().collect(Collectors.toSet());
        wanted.path("tolerations")
                .valueStream()
                .filter(toleration -> !present.contains(toleration))
                .forEach(toleration -> spec.withArrayProperty("tolerations").add(toleration));
    }
}
