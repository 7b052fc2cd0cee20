package dev.portolan.propagation.apply;

import com.google.common.primitives.Longs;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.placement.OrdinalRange;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.StatefulSetOrdinals;

import java.util.List;
import java.util.Set;

/**
 * Limits a StatefulSet's {@code whenScaled: Delete} to the scale-downs of its user. A member
 * deletes the claims of every pod outside its copy's ordinals, so a write that removes pods for any
 * other reason says {@code Retain}. The first write after those pods have gone restores {@code
 * Delete}; Kubernetes never deletes a claim that has no pod. Pure.
 *
 * <p>A restored template may ask for fewer pods than its user last did. So no scale-down counts as
 * the user's until the copy has been within the template's ordinals once since the resume.
 *
 * @param requestedEnd the lowest ordinal above those that the user asks for
 * @param usedObjects see {@link MemberFacts#usedObjects}
 */
record WhenScaledRule(long requestedEnd, Set<ResourceKey> usedObjects, ControlState control) {
    /** The rule under which no ordinal counts as given up. */
    static final WhenScaledRule RETAIN_ALL =
            new WhenScaledRule(Long.MAX_VALUE, Set.of(), ControlState.INITIAL);

    static WhenScaledRule of(ResourceKey key, ApplyContext context) {
        DesiredObject newest = context.desiredState().byKey().get(key);
        if (newest == null || !key.type().equals(ResourceType.STATEFUL_SETS)) {
            return RETAIN_ALL;
        }
        DesiredObject desired = newest.in(context.member());
        Document template = desired.template().content();
        long end =
                desired.overrides().apply(template, context.cluster())
                                instanceof OverrideResult.Applied(Document overridden)
                        ? Math.max(ordinals(template).end(), ordinals(overridden).end())
                        : Long.MAX_VALUE;
        return new WhenScaledRule(
                end, context.facts().usedObjects(), context.desiredState().control());
    }

    /** Returns the manifest to write over a StatefulSet. */
    Document applyTo(Document manifest, Document live) {
        boolean endangersClaims =
                deletesClaims(manifest)
                        && (removesRequestedPods(manifest, live)
                                || (!deletesClaims(live) && hasLeavingPods(live)));
        Document safe =
                endangersClaims ? ClaimRetention.retaining(manifest, "whenScaled") : manifest;
        return mayRollBack(live) && ordinals(manifest).end() > requestedEnd
                ? safe.edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(ManagedMetadata.ROLLING_BACK, "true"))
                : safe;
    }

    private boolean mayRollBack(Document live) {
        return ManagedMetadata.mayBeOfLostState(live, control)
                || live.has("metadata", "annotations", ManagedMetadata.ROLLING_BACK);
    }

    /**
     * Returns the manifest of a new StatefulSet, which adopts the pods that an earlier one has
     * left.
     */
    Document atCreation(Document manifest) {
        return deletesClaims(manifest) && hasLeavingPods(manifest)
                ? ClaimRetention.retaining(manifest, "whenScaled")
                : manifest;
    }

    private static boolean deletesClaims(Document statefulSet) {
        return statefulSet.text("spec", ClaimRetention.POLICY_FIELD, "whenScaled").equals("Delete");
    }

    /** Other overrides, like another first ordinal, may result from a change of the member. */
    private boolean removesRequestedPods(Document manifest, Document live) {
        OrdinalRange before = ordinals(live);
        OrdinalRange after = ordinals(manifest);
        boolean isScaleDown =
                after.start() == before.start()
                        && after.end() >= requestedEnd
                        && !mayRollBack(live)
                        && overrides(manifest).equals(overrides(live));
        return after.intersect(before).size() < before.size() && !isScaleDown;
    }

    /** The count alone misses a renumbering, and the observed pods may be incomplete. */
    private boolean hasLeavingPods(Document live) {
        OrdinalRange own = ordinals(live);
        List<String> prefixes =
                live.items("spec", "volumeClaimTemplates").stream()
                        .map(claim -> claim.at("/metadata/name").asText() + "-" + live.name() + "-")
                        .toList();
        for (ResourceKey claim :
                ResourceRanges.ofType(usedObjects, ResourceType.VOLUME_CLAIMS, live.namespace())) {
            for (String prefix : prefixes) {
                Long ordinal =
                        claim.name().startsWith(prefix)
                                ? Longs.tryParse(claim.name().substring(prefix.length()))
                                : null;
                if (ordinal != null && (ordinal < own.start() || ordinal >= own.end())) {
                    return true;
                }
            }
        }
        return live.at("status", "replicas").asInt() > own.size();
    }

    private static OrdinalRange ordinals(Document statefulSet) {
        return OrdinalRange.of(
                StatefulSetOrdinals.start(statefulSet),
                statefulSet.at("spec", "replicas").asInt(1));
    }

    private static String overrides(Document copy) {
        return copy.text("metadata", "annotations", ManagedMetadata.OVERRIDES);
    }
}
