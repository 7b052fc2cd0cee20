package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.override.OverrideTarget;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.VolumeAffinity;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.PodRequest;
import dev.portolan.model.workload.PodTemplatePaths;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The bounds within which the pods of a workload's copies are what the scheduler has decided on.
 * Pure.
 *
 * @param mayLeaveVolumes whether the policy lets replicas start away from their volumes
 * @param reserved the requests that are reserved for one pod in each member; empty without a
 *     PlacementQuota
 * @param templateReplicas see {@link Placement.Spec#templateReplicas}
 * @param isDivided whether the members share the replicas, and so the limits of a rolling update
 * @param pending the replicas that have no member for lack of room
 * @param preemptedOn the members whose pods beyond their share were preempted
 * @param scaledDownOn the members whose share the latest decision has lowered, without moving a
 *     replica
 */
public record PodLimits(
        boolean mayLeaveVolumes,
        Optional<Map<ClusterName, ResourceVector>> reserved,
        Optional<Integer> templateReplicas,
        boolean isDivided,
        int pending,
        Set<ClusterName> preemptedOn,
        Set<ClusterName> scaledDownOn) {
    static final PodLimits DEFAULT =
            new PodLimits(false, Optional.empty(), Optional.empty(), false, 0, Set.of(), Set.of());

    static final String UNRESERVED =
            "waits until the PlacementQuota and the member have room for its larger requests";
    static final String UNDECIDED = "waits until the scheduler has placed its further replicas";

    static PodLimits of(Placement placed, Optional<StoredObject> policy, boolean hasQuota) {
        Placement.Spec placement = placed.spec();
        Optional<StoredObject> dividing =
                policy.filter(found ->
                        found.content()
                                .text("spec", "replicas", "mode")
                                .equals(ReplicaRule.Mode.Divide.name()));
        boolean isCapped =
                !placed.status().quotaLimits().isEmpty()
                        || dividing.stream()
                                .flatMap(found ->
                                        found
                                                .content()
                                                .items("spec", "replicas", "perCluster")
                                                .stream())
                                .anyMatch(entry -> entry.has("max"));
        return new PodLimits(
                policy.filter(found ->
                                found.content()
                                        .text("spec", "volumeAffinity")
                                        .equals(VolumeAffinity.StartWithoutData.name()))
                        .isPresent(),
                Optional.of(placement)
                        .filter(_ -> hasQuota)
                        .map(_ ->
                                placement.clusters().stream()
                                        .collect(
                                                Collectors.toUnmodifiableMap(
                                                        ClusterReplicas::cluster,
                                                        placement::requestOf,
                                                        ResourceVector::max))),
                placement.templateReplicas(),
                dividing.isPresent(),
                isCapped
                        ? 0
                        : Math.max(
                                0,
                                placement.replicas() - ClusterReplicas.total(placement.clusters())),
                Set.copyOf(placed.status().preemptedAmong(placement.clusters()).keySet()),
                scaledDownOn(placed));
    }

    private static Set<ClusterName> scaledDownOn(Placement placed) {
        List<Placement.Decision> history = placed.status().history();
        if (history.size() < 2
                || placed.spec().replicas() != ClusterReplicas.total(placed.spec().clusters())) {
            return Set.of();
        }
        Multiset<ClusterName> before = replicasOf(history.get(1).clusters());
        Multiset<ClusterName> after = replicasOf(placed.spec().clusters());
        return Multisets.containsOccurrences(before, after)
                ? Set.copyOf(Multisets.difference(before, after).elementSet())
                : Set.of();
    }

    private static Multiset<ClusterName> replicasOf(List<ClusterReplicas> shares) {
        return shares.stream()
                .collect(
                        ImmutableMultiset.toImmutableMultiset(
                                ClusterReplicas::cluster, ClusterReplicas::replicas));
    }

    /**
     * Returns true until the scheduler has decided on a template's further replicas. On one
     * cluster, an edit that adds replicas and changes the pods starts the new ones before it stops
     * an old one. So the change must not arrive with the old share.
     */
    static boolean awaitsScaleUp(DesiredObject newest) {
        Document template = newest.template().content();
        JsonNode asked =
                newest.interpreter()
                        .map(custom -> custom.replicas(template))
                        .orElseGet(() -> template.at("spec", "replicas"));
        return newest.isScalable()
                && newest.limits()
                        .templateReplicas()
                        .filter(decided -> asked.asInt(1) > decided)
                        .isPresent();
    }

    /** Returns true if a manifest mounts a claim that would not pin the workload. */
    static boolean addsUnpinnedClaim(DesiredObject desired, Document manifest) {
        return !desired.limits().mayLeaveVolumes()
                && OverrideTarget.mountsClaims(manifest)
                && !OverrideTarget.mountsClaims(desired.template().content());
    }

    /**
     * Returns true if a member's pods would grow beyond what the quota has counted. The reservation
     * is for the newest template, so an older version of a staged rollout passes if the newest
     * does.
     *
     * @throws OverrideFailure if a rule of the member's version fails
     */
    static boolean outgrowsReservation(
            DesiredObject newest, MemberCluster member, Optional<Document> live) {
        Optional<Map<ClusterName, ResourceVector>> reserved = newest.limits().reserved();
        if (reserved.isEmpty()) {
            return false;
        }
        ResourceVector allowed =
                reserved.get()
                        .getOrDefault(member.name(), ResourceVector.ZERO)
                        .max(
                                live.flatMap(copy ->
                                                ObjectFields.tryRead(
                                                        copy, _ -> request(newest, copy)))
                                        .orElse(ResourceVector.ZERO));
        return !allowed.covers(
                        request(
                                newest,
                                newest.in(member.name())
                                        .overriddenFor(member)
                                        .template()
                                        .content()))
                && newest.overrides().apply(newest.template().content(), member)
                        instanceof OverrideResult.Applied(Document copy)
                && !allowed.covers(request(newest, copy));
    }

    private static ResourceVector request(DesiredObject desired, Document object) {
        return desired.interpreter()
                .map(custom -> custom.request(object, custom.podTemplate(object).path("spec")))
                .orElseGet(() -> PodRequest.of(PodTemplatePaths.templateOf(object).path("spec")));
    }
}
