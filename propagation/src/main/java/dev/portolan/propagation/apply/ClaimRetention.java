package dev.portolan.propagation.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

/**
 * Protects the PersistentVolumeClaims of a StatefulSet with {@code whenDeleted: Delete} that is no
 * longer placed on a member. The member's copy is scaled to zero, and deleted only when its
 * template, the original in the control cluster, is deleted. Pure.
 *
 * <p>Switching to {@code Retain} before a delete is not enough: Kubernetes updates the owner
 * references only of claims that have a pod.
 */
public final class ClaimRetention {
    static final String REASON = "is stopped and keeps its claims until the StatefulSet is deleted";
    static final String POLICY_FIELD = "persistentVolumeClaimRetentionPolicy";

    private static final String STOPPED_ANNOTATION = "portolan.dev/stopped";

    private ClaimRetention() {}

    /** Returns true for a copy that remains only as the owner of its claims. */
    public static boolean isStopped(Document copy) {
        return copy.has("metadata", "annotations", STOPPED_ANNOTATION)
                && copy.at("spec", "replicas").asInt(1) == 0;
    }

    /** Returns true if deleting the copy would delete the claims of a template that exists. */
    static boolean forbidsDelete(ResourceKey key, Document copy, ApplyContext context) {
        return key.type().equals(ResourceType.STATEFUL_SETS)
                && copy.text("spec", POLICY_FIELD, "whenDeleted").equals("Delete")
                && context.desiredState().templateExists(key);
    }

    /**
     * Returns the manifest that scales a copy to zero. It is built from the copy, because the
     * policy and its Placement may be gone.
     */
    static Document stoppedManifest(Document copy, FederationUid federation) {
        Document body =
                TemplateSanitizer.sanitize(copy)
                        .edit(root -> {
                            root.put("apiVersion", "apps/v1").put("kind", "StatefulSet");
                            root.withObject("/metadata/annotations")
                                    .put(STOPPED_ANNOTATION, "true");
                            root.withObject("/spec").put("replicas", 0);
                            root.withObject("/spec/" + POLICY_FIELD).put("whenScaled", "Retain");
                        });
        return ManagedMetadata.stamp(body, federation);
    }
}
