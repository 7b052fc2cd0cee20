package dev.portolan.chaos.simulation;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.WatchEvent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The safety invariants of placement, checked at every store change. The checks do their own
 * accounting and use neither the store's capacity ledger nor the scheduler's filters. {@link
 * ConvergenceChecks} checks the final state.
 */
final class SafetyInvariants {
    private final ParsedObjectCache objectCache;
    private final List<String> violations = new ArrayList<>();
    private final TreeMap<Revision, FederationState> states = new TreeMap<>();
    private int decisions;

    SafetyInvariants(ParsedObjectCache objectCache) {
        this.objectCache = objectCache;
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    /** Returns the number of placement decisions committed so far. */
    int decisions() {
        return decisions;
    }

    void report(String violation) {
        violations.add(violation);
    }

    void onChange(SimulatedStore.Change change) {
        WatchEvent event = change.event();
        states.put(change.after().revision(), change.after());
        if (!event.object().key().type().equals(ResourceType.PLACEMENTS)
                || event.type() == WatchEvent.Type.DELETED) {
            return;
        }
        Placement current = objectCache.placement(event.object());
        Optional<Placement> previous = event.previous().map(objectCache::placement);
        if (previous.filter(old -> old.spec().equals(current.spec())).isPresent()) {
            return;
        }
        decisions++;
        if (current.spec().replicas() > 0
                && replicas(current) == 0
                && previous.filter(old -> replicas(old) > 0).isPresent()) {
            report(current.key() + " lost its last copy: " + current.status().reason());
        }
        for (ClusterReplicas share : current.spec().clusters()) {
            int previousReplicas = previous.map(old -> replicasOn(old, share.cluster())).orElse(0);
            if (share.replicas() > previousReplicas) {
                checkCapacity(current, previous, share, change.after());
                checkAllowed(current, share);
            }
        }
    }

    /**
     * Checks that scaling did not stop a workload's last ready pod.
     *
     * @param stopped whether a ready pod was stopped
     * @param ready the number of ready pods left in all reachable members
     */
    void onScaled(Placement placement, boolean stopped, int ready) {
        if (stopped && ready == 0 && placement.spec().replicas() > 0) {
            report("the last ready pod of " + placement.key() + " was stopped");
        }
    }

    /**
     * Checks that an increased reservation fits in the capacity that other placements have not
     * claimed.
     */
    private void checkCapacity(
            Placement current,
            Optional<Placement> previous,
            ClusterReplicas share,
            FederationState state) {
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
        var basis = states.floorEntry(current.spec().basedOn());
        if (basis == null) {
            report(
                    current.key()
                            + " is based on revision "
                            + current.spec().basedOn()
                            + ", which never existed");
            return;
        }
        FederationState state = basis.getValue();
        Optional<PlacementPolicy> policy = PolicyOracle.effectivePolicy(state, current);
        Optional<MemberCluster> member = objectCache.member(state, share.cluster());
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
    ResourceVector unclaimedCapacity(
            FederationState state, ClusterName cluster, Optional<ResourceKey> excluded) {
        ResourceVector free =
                objectCache
                        .member(state, cluster)
                        .map(member ->
                                member.status().allocatable().minus(member.status().foreign()))
                        .orElse(ResourceVector.ZERO);
        for (Placement placement : objectCache.placements(state)) {
            if (!excluded.equals(Optional.of(placement.key()))) {
                free = free.minus(claim(placement, cluster));
            }
        }
        return free;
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
        return placement.spec().reservedOn(cluster).max(observed);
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
