package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Protects the PersistentVolumeClaims of a StatefulSet with {@code whenDeleted: Delete} that is no
 * longer placed on a member. The member's copy is scaled to zero, and deleted only when its
 * template, the original in the control cluster, is deleted. Pure.
 *
 * <p>The template's last word counts. If that is {@code Retain}, or is no longer known, a copy that
 * says {@code Delete} is stopped and corrected before it is deleted. That alone is not enough:
 * Kubernetes updates the owner references only of claims that have a pod, so see {@link #release}.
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

    /**
     * Returns true if a copy's claims must outlive it. A custom resource gives them up only with
     * its template.
     */
    static boolean retainsClaims(ResourceKey key, Document object, DesiredState state) {
        if (state.customKinds().containsKey(key.type())) {
            return state.templateExists(key);
        }
        return key.type().equals(ResourceType.STATEFUL_SETS)
                && !object.items("spec", "volumeClaimTemplates").isEmpty()
                && !deletesClaims(object);
    }

    private static boolean deletesClaims(Document statefulSet) {
        return statefulSet.text("spec", POLICY_FIELD, "whenDeleted").equals("Delete");
    }

    /** Returns true if deleting the copy could delete claims that the user has not given up. */
    static boolean forbidsDelete(ResourceKey key, Document copy, ApplyContext context) {
        if (!key.type().equals(ResourceType.STATEFUL_SETS)) {
            return false;
        }
        // A controller that has not seen the correction may still make the copy the claims' owner.
        return deletesClaims(copy)
                ? context.desiredState().templateExists(key) || mustKeepClaims(key, copy, context)
                : isStopped(copy)
                        && copy.at("status", "observedGeneration").asLong()
                                < copy.at("metadata", "generation").asLong();
    }

    private static boolean mustKeepClaims(ResourceKey key, Document copy, ApplyContext context) {
        return !copy.items("spec", "volumeClaimTemplates").isEmpty()
                && !context.desiredState()
                        .templates()
                        .apply(key)
                        .map(template -> deletesClaims(template.content()))
                        .or(() ->
                                RemovalRule.recordOf(key, copy, context)
                                        .flatMap(Removal::deletion)
                                        .map(Removal.Deletion::withClaims))
                        .orElse(false);
    }

    /** Returns the UIDs of a copy and of the StatefulSets that an operator has made for it. */
    public static Set<String> claimOwners(Document copy, List<Document> statefulSets) {
        return Stream.concat(
                        Stream.of(copy),
                        statefulSets.stream()
                                .filter(set ->
                                        set.at("metadata", "ownerReferences")
                                                .findValuesAsText("uid")
                                                .contains(copy.uid())))
                .map(Document::uid)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the merge patch that ends the ownership of a claim by some UIDs, if any is an owner.
     */
    static Optional<Document> release(Document claim, Set<String> uids) {
        List<JsonNode> owners = claim.items("metadata", "ownerReferences");
        List<JsonNode> others =
                owners.stream()
                        .filter(owner -> !uids.contains(owner.path("uid").asText()))
                        .toList();
        return others.size() == owners.size()
                ? Optional.empty()
                : Optional.of(
                        Document.empty()
                                .edit(patch ->
                                        patch.withArray("/metadata/ownerReferences")
                                                .addAll(others)));
    }

    /** Returns the write for a copy that {@linkplain #forbidsDelete may not be deleted}, if any. */
    static Optional<CopyPlan.Apply> planStop(
            ResourceKey key, Document copy, ApplyContext context, FederationUid federation) {
        boolean isOutdated = deletesClaims(copy) && mustKeepClaims(key, copy, context);
        if (isStopped(copy) && !isOutdated) {
            return Optional.empty();
        }
        Document source =
                ManagedMetadata.withoutLostRevision(copy, context.desiredState().control());
        Document body =
                stoppedManifest(isOutdated ? retaining(source, "whenDeleted") : source, federation);
        return Optional.of(new CopyPlan.Apply(key, body, REASON, Optional.of(copy), false));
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
                        });
        return ManagedMetadata.stamp(retaining(body, "whenScaled"), federation);
    }

    /** Returns a StatefulSet with {@code Retain} in one field of its policy. */
    static Document retaining(Document statefulSet, String field) {
        return statefulSet.edit(
                root -> root.withObject("/spec/" + POLICY_FIELD).put(field, "Retain"));
    }
}
