package dev.portolan.members.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.members.Marks;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

/**
 * Protects the PersistentVolumeClaims of a StatefulSet with {@code whenDeleted: Delete} that is no longer placed on a member. The member's copy is scaled to zero, and deleted only with the template. Pure.
 * 
 * <p>Switching to {@code Retain} before a delete is not enough: Kubernetes updates the owner references only of claims that have a pod.
 */
public final class ClaimRetention {
    static final String REASON = "is stopped and keeps its claims until the StatefulSet is deleted";

    private static final String STOPPED = "portolan.dev/stopped";
    private static final String POLICY = "persistentVolumeClaimRetentionPolicy";

    private ClaimRetention() {}

    /** Returns true for a copy that remains only as the owner of its claims. */
    public static boolean isStopped(Document copy) {
        return copy.has("metadata", "annotations", STOPPED)
                && copy.at("spec", "replicas").asInt(1) == 0;
    }

    /** Returns true if deleting the copy would delete the claims of a template that exists. */
    static boolean forbidsDelete(ResourceKey key, Document copy, World world) {
        return key.type().equals(ResourceType.STATEFUL_SETS)
                && copy.text("spec", POLICY, "whenDeleted").equals("Delete")
                && world.intents().templateExists().test(key);
    }

    /**
 * Returns the manifest that scales a copy to zero. It is built from the copy, because the policy and its Placement may be gone.
 */
    static Document stopped(Document copy, FederationUid federation) {
        Document body =
                TemplateBody.of(copy)
                        .edit(root -> {
                            root.put("apiVersion", "apps/v1").put("kind", "StatefulSet");
                            root.withObject("/metadata/annotations").put(STOPPED, "true");
                            root.withObject("/spec").put("replicas", 0);
                            root.withObject("/spec/" + POLICY).put("whenScaled", "Retain");
                        });
        return Marks.stamp(body, federation);
    }
}
