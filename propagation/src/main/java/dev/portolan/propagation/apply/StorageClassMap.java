package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.workload.VolumeRequirement;
import dev.portolan.model.workload.WorkloadInterpreter;

import java.util.Map;
import java.util.Optional;

/**
 * Translates the federation's storage class names to those of a member cluster, in
 * PersistentVolumes, their claims and claim templates. Unmapped names are unchanged. Pure.
 *
 * @param classes the mapping in {@code MemberCluster.spec.storageClasses}
 */
public record StorageClassMap(Map<String, String> classes) {
    public StorageClassMap {
        classes = ImmutableCopy.of(classes);
    }

    /**
     * Maps an object. In a custom one whose operator creates claims, it maps each {@code
     * storageClassName}.
     */
    public Document applyTo(Document object, Optional<WorkloadInterpreter> custom) {
        if (custom.flatMap(found -> found.source().spec().statefulSet()).isEmpty()) {
            return applyTo(object);
        }
        return object.edit(root ->
                root.path("spec")
                        .findParents("storageClassName")
                        .forEach(spec -> mapField((ObjectNode) spec, "storageClassName")));
    }

    public Document applyTo(Document object) {
        return switch (object.kind()) {
            case "PersistentVolumeClaim", "PersistentVolume" -> object.edit(this::mapClaim);
            case "StatefulSet" ->
                    object.edit(root -> {
                        for (JsonNode template : root.path("spec").path("volumeClaimTemplates")) {
                            mapClaim((ObjectNode) template);
                        }
                    });
            default -> object;
        };
    }

    private void mapClaim(ObjectNode claim) {
        if (claim.path("spec") instanceof ObjectNode spec) {
            mapField(spec, "storageClassName");
        }
        if (claim.path("metadata").path("annotations") instanceof ObjectNode annotations) {
            mapField(annotations, VolumeRequirement.LEGACY_CLASS_ANNOTATION);
        }
    }

    private void mapField(ObjectNode object, String field) {
        String mapped = classes.get(object.path(field).asText());
        if (mapped != null) {
            object.put(field, mapped);
        }
    }
}
