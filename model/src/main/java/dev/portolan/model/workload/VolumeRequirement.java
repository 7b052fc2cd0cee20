package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.quantity.Bytes;

import java.util.Optional;

/**
 * A persistent volume that a workload's pods mount, and that a cluster must therefore provide.
 *
 * @param claim the name of the PersistentVolumeClaim; for a claim template, the first replica's
 *     claim
 * @param storageClass the federation's class name; empty for the member's default
 */
public record VolumeRequirement(String claim, String storageClass, Bytes size) {
    /**
     * The annotation that set a claim's class before Kubernetes 1.6. It still takes precedence over
     * {@code storageClassName}.
     */
    public static final String LEGACY_CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";

    /**
     * Returns the storage class of a PersistentVolumeClaim or claim template; empty if it uses the
     * cluster's default.
     */
    public static Optional<String> storageClass(JsonNode claim) {
        JsonNode legacy = claim.path("metadata").path("annotations").path(LEGACY_CLASS_ANNOTATION);
        JsonNode name = legacy.isTextual() ? legacy : claim.path("spec").path("storageClassName");
        return name.isTextual() ? Optional.of(name.asText()) : Optional.empty();
    }
}
