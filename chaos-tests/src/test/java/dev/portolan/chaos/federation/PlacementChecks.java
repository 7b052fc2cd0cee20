package dev.portolan.chaos.federation;

import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PodRefusal;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The safety invariants of placement, checked at every store change. The checks do their own
 * accounting and use neither the store's capacity ledger nor the scheduler's filters. {@link
 * PlacementConvergence} checks the final state.
 */
final class PlacementChecks {
    /** The time that a deletion or a scale-down takes to reach a healthy member. */
    private static final Duration PROPAGATION_TIME = Duration.ofSeconds(5);

    private final VirtualFederation federation;
    private final Map<ResourceKey, Instant> wipes = new HashMap<>();
    private final Set<String> fullyPreemptible = new HashSet<>();
    private final Map<ClusterName, ResourceVector> peakAllocatable = new HashMap<>();
    private int decisions;

    PlacementChecks(VirtualFederation federation) {
        this.federation = federation;
    }

    /** Accepts that a Deployment loses all of its replicas. */
    void allowFullPreemption(String deployment) {
        fullyPreemptible.add(deployment);
    }

    /** Returns the most that a member's nodes have ever offered. */
    ResourceVector peakAllocatable(ClusterName member) {
        return peakAllocatable.getOrDefault(member, ResourceVector.ZERO);
    }

    /** Returns the number of placement decisions committed so far. */
    int decisions() {
        return decisions;
    }

    private static void report(String violation) {
        throw new Violation(Violation.Invariant.PLACEMENT_IS_SAFE, violation);
    }

    void checkDecision(WatchEvent event) {
        if (!event.object().key().type().equals(ResourceType.PLACEMENTS)
                || event.type() == WatchEvent.Type.DELETED) {
            return;
        }
        if (event.previous()
                .filter(old -> old.content().at("spec").equals(event.object().content().at("spec")))
                .isPresent()) {
            return;
        }
        Placement current = StateAtRevision.placement(event.object());
        Optional<Placement> previous = event.previous().map(StateAtRevision::placement);
        if (!PolicyOracle.covers(current)) {
            return;
        }
        decisions++;
        if (current.spec().replicas() > 0
                && replicas(current) == 0
                && !fullyPreemptible.contains(current.spec().workload().name())
                && previous.filter(old -> replicas(old) > 0).isPresent()) {
            report(current.key() + " lost its last copy: " + current.status().reason());
        }
        for (ClusterReplicas share : current.spec().clusters()) {
            int previousReplicas = previous.map(old -> replicasOn(old, share.cluster())).orElse(0);
            if (share.replicas() > previousReplicas) {
                checkCapacity(
                        current,
                        previous,
                        share,
                        new StateAtRevision(federation.leader().state(), event.revision()));
                checkAllowed(current, share);
            }
        }
    }

    /** Checks that a write of the leader does not stop a workload's last ready pod. */
    void checkWrite(VirtualMember member, WatchEvent change) {
        ResourceKey key = change.object().key();
        if (!PolicyOracle.covers(key)
                || change.previous().filter(PlacementChecks::keepsAReadyPod).isEmpty()
                || fullyPreemptible.contains(key.name())) {
            return;
        }
        StateAtRevision state = StateAtRevision.latest(federation.leader().state());
        boolean isServed =
                federation.members.stream()
                        .filter(other ->
                                other.reachesControl()
                                        || state.member(other.name)
                                                .filter(MemberCluster::isReady)
                                                .isPresent())
                        .flatMap(other -> other.get(key).stream())
                        .anyMatch(PlacementChecks::keepsAReadyPod);
        UserIntent intent = federation.intent;
        Instant lastProbe =
                federation.clock.instant().minus(MembersOptions.DEFAULTS.probeInterval());
        if (!isServed
                && wipes.getOrDefault(key, Instant.MIN).isBefore(lastProbe)
                && !intent.askedSince(
                        intent.calmTime().minus(PROPAGATION_TIME),
                        key,
                        version ->
                                version.isDeleted()
                                        || Manifests.replicasOf(version.content()) == 0)) {
            report("the last ready pod of " + key + " was stopped in " + member.name);
        }
    }

    /** Returns true if no pod of a workload has a node, and one has waited too long for it. */
    private static boolean keepsAReadyPod(StoredObject copy) {
        return Manifests.replicasOf(copy.content()) > 0
                && copy.content().at("status", "readyReplicas").asInt() > 0;
    }

    /**
     * Deletes a member's Deployments. Until the next probe, no leader can know that their pods are
     * gone.
     */
    void wipe(VirtualMember member) {
        for (StoredObject copy : member.list(ResourceType.DEPLOYMENTS)) {
            if (keepsAReadyPod(copy)) {
                wipes.put(copy.key(), federation.clock.instant());
            }
            member.delete(copy.key());
        }
    }

    void recordNodes(VirtualMember member) {
        peakAllocatable.merge(
                member.name,
                member.list(ResourceType.NODES).stream()
                        .map(FleetChanges::allocatable)
                        .reduce(ResourceVector.ZERO, ResourceVector::plus),
                ResourceVector::max);
    }

    /**
     * Checks that an increased reservation fits in the capacity that other placements have not
     * claimed.
     */
    private void checkCapacity(
            Placement current,
            Optional<Placement> previous,
            ClusterReplicas share,
            StateAtRevision state) {
        ResourceVector reserved = current.spec().reservedOn(share.cluster());
        ResourceVector previouslyReserved =
                previous.map(old -> old.spec().reservedOn(share.cluster()))
                        .orElse(ResourceVector.ZERO);
        ResourceVector free = unclaimedCapacity(state, share.cluster(), Optional.of(current.key()));
        for (String resource : List.of("cpu", "memory", "pods")) {
            if (reserved.amount(resource) > previouslyReserved.amount(resource)
                    && reserved.amount(resource) > free.amount(resource)) {
                report(
                        "%s reserves %s %s on %s, which has only %s available"
                                .formatted(
                                        current.key(),
                                        reserved.display(resource),
                                        resource,
                                        share.cluster(),
                                        free.display(resource)));
            }
        }
    }

    /**
     * Checks that policy, taints and readiness allowed new replicas on the cluster, at the revision
     * that the decision was based on.
     */
    private void checkAllowed(Placement current, ClusterReplicas share) {
        var state = new StateAtRevision(federation.leader().state(), current.spec().basedOn());
        if (state.revision().compareTo(state.state().revision()) > 0) {
            report(
                    current.key()
                            + " is based on revision "
                            + current.spec().basedOn()
                            + ", which never existed");
        }
        Optional<PlacementPolicy> policy =
                PolicyOracle.effectivePolicy(state, current)
                        .or(() ->
                                current.policyKey()
                                        .filter(_ -> current.lostItsPolicy())
                                        .flatMap(state::get)
                                        .map(former -> PlacementPolicy.read(former.content())));
        Optional<MemberCluster> member = state.member(share.cluster());
        if (policy.isEmpty() || member.isEmpty()) {
            report(
                    current.key()
                            + " was placed on "
                            + share.cluster()
                            + " without "
                            + (policy.isEmpty() ? "a policy" : "a MemberCluster of that name"));
        } else if (!PolicyOracle.allowsNewReplicas(policy.get(), member.get())) {
            report(
                    "%s grew on %s, which %s does not allow or whose taints %s it does not tolerate"
                            .formatted(
                                    current.key(),
                                    share.cluster(),
                                    policy.get().display(),
                                    member.get().spec().taints()));
        } else if (!member.get().isReady()) {
            report(current.key() + " grew on " + share.cluster() + ", which is not ready");
        }
    }

    /**
     * Returns a cluster's allocatable resources minus the usage of unmanaged pods and the claims of
     * placements.
     *
     * @param excluded a placement whose claim is not counted
     */
    static ResourceVector unclaimedCapacity(
            StateAtRevision state, ClusterName cluster, Optional<ResourceKey> excluded) {
        ResourceVector free =
                state.member(cluster)
                        .map(member ->
                                member.status().allocatable().minus(member.status().foreign()))
                        .orElse(ResourceVector.ZERO);
        for (Placement placement : state.placements()) {
            if (!excluded.equals(Optional.of(placement.key()))) {
                free = free.minus(claim(placement, cluster));
            }
        }
        return free;
    }

    /**
     * Returns the requests of the assigned replicas, except those that are refused and reported as
     * unplaced.
     */
    static ResourceVector reservation(Placement placement, ClusterName cluster) {
        int share = replicasOn(placement, cluster);
        int accepted =
                placement.status().clusters().stream()
                        .filter(status -> status.cluster().equals(cluster))
                        .flatMap(status -> status.refusal().stream())
                        .mapToInt(PodRefusal::accepted)
                        .findFirst()
                        .orElse(share);
        return placement
                .spec()
                .reservedOn(cluster)
                .dividedBy(Math.max(1, share))
                .times(Math.clamp(accepted, share - placement.status().unplaced(), share));
    }

    /**
     * Returns the capacity that a placement occupies in a cluster: the larger of its reservation
     * and its pods' reported usage, since pods can outlive the reservation.
     */
    private static ResourceVector claim(Placement placement, ClusterName cluster) {
        ResourceVector observed =
                placement.status().clusters().stream()
                        .filter(status -> status.cluster().equals(cluster))
                        .map(Placement.ClusterStatus::observed)
                        .findFirst()
                        .orElse(ResourceVector.ZERO);
        return reservation(placement, cluster).max(observed);
    }

    private static int replicas(Placement placement) {
        return placement.spec().clusters().stream().mapToInt(ClusterReplicas::replicas).sum();
    }

    static int replicasOn(Placement placement, ClusterName cluster) {
        return placement.spec().clusters().stream()
                .filter(share -> share.cluster().equals(cluster))
                .mapToInt(ClusterReplicas::replicas)
                .sum();
    }
}
