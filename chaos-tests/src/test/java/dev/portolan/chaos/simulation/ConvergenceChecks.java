package dev.portolan.chaos.simulation;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.WorkloadRef;

import java.util.Optional;

/**
 * The liveness checks on the state after a long quiet period: every replica that fits is placed,
 * replicas have left ineligible members unless no other member has capacity, and no placement is
 * orphaned. Node capacity is read from the member models, not from their reported status.
 */
final class ConvergenceChecks {
    private final FederationState state;
    private final FleetModel fleet;
    private final ParsedObjectCache objectCache;
    private final SafetyInvariants invariants;

    ConvergenceChecks(
            FederationState state,
            FleetModel fleet,
            ParsedObjectCache objectCache,
            SafetyInvariants invariants) {
        this.state = state;
        this.fleet = fleet;
        this.objectCache = objectCache;
        this.invariants = invariants;
    }

    void check() {
        for (StoredObject template : state.list(ResourceType.DEPLOYMENTS, Namespace.NONE)) {
            PolicyOracle.effectivePolicy(state, template.content())
                    .ifPresent(policy -> checkWorkload(template, policy));
        }
        for (Placement placement : objectCache.placements(state)) {
            if (state.get(PolicyOracle.templateKey(placement)).isEmpty()) {
                invariants.report(placement.key() + " still exists although its workload is gone");
            } else if (PolicyOracle.effectivePolicy(state, placement).isEmpty()
                    != placement.lostItsPolicy()) {
                invariants.report(placement.key() + " is wrong about whether a policy selects it");
            }
        }
        for (MemberModel member : fleet.members()) {
            ResourceVector reserved = ResourceVector.ZERO;
            for (Placement placement : objectCache.placements(state)) {
                reserved = reserved.plus(placement.spec().reservedOn(member.name));
            }
            String exceededResource = reserved.firstInsufficientResource(member.peakAllocatable());
            if (!exceededResource.isEmpty()) {
                invariants.report(
                        "%s has more %s reserved than it ever had: %s of %s"
                                .formatted(
                                        member.name,
                                        exceededResource,
                                        reserved.display(exceededResource),
                                        member.peakAllocatable().display(exceededResource)));
            }
        }
    }

    private void checkWorkload(StoredObject template, PlacementPolicy policy) {
        WorkloadRef ref =
                new WorkloadRef(
                        template.content().apiVersion(),
                        template.content().kind(),
                        template.key().namespace(),
                        template.key().name());
        Optional<Placement> found = state.get(Placement.key(ref)).map(objectCache::placement);
        if (found.isEmpty()) {
            invariants.report(template.key() + " is selected and has no placement");
            return;
        }
        Placement placement = found.get();
        int desiredReplicas = template.content().at("spec", "replicas").asInt();
        if (placement.spec().replicas() != desiredReplicas
                || !placement.spec().policy().equals(policy.display())) {
            invariants.report(
                    "%s has %d replicas under %s, expected %d under %s"
                            .formatted(
                                    placement.key(),
                                    placement.spec().replicas(),
                                    placement.spec().policy(),
                                    desiredReplicas,
                                    policy.display()));
        } else if (desiredReplicas > 0) {
            checkDistribution(placement, policy);
        }
    }

    /**
     * Checks that no replica is missing while an eligible member has capacity for it. A share is
     * the number of replicas on one member: in mode {@code Divide} the shares must add up to the
     * workload's count, and otherwise each member needs the full count. A {@code maxClusters} of 0
     * means no limit.
     */
    private void checkDistribution(Placement placement, PlacementPolicy policy) {
        ReplicaRule rule = policy.spec().replicas();
        boolean divided = rule.mode() == ReplicaRule.Mode.Divide;
        int placedReplicas = 0;
        int usedClusters = 0;
        int replicasToEvict = 0;
        for (MemberModel member : fleet.members()) {
            int share = SafetyInvariants.replicasOn(placement, member.name);
            if (allowsExistingReplicas(policy, member)) {
                placedReplicas += share;
                usedClusters += share > 0 ? 1 : 0;
            } else {
                replicasToEvict += share;
            }
        }
        boolean needsMoreReplicas =
                divided ? placedReplicas < placement.spec().replicas() : usedClusters == 0;
        for (MemberModel member : fleet.members()) {
            int share = SafetyInvariants.replicasOn(placement, member.name);
            boolean withinMaxClusters =
                    share > 0 || rule.maxClusters() == 0 || usedClusters < rule.maxClusters();
            boolean needsReplicaHere =
                    divided ? needsMoreReplicas : share < placement.spec().replicas();
            if (needsReplicaHere
                    && withinMaxClusters
                    && allowsNewReplicas(policy, member)
                    && hasCapacity(placement, member)) {
                invariants.report(
                        "%s has %d of %d replicas placed and %d to evict, although %s has capacity for one more: %s"
                                .formatted(
                                        placement.key(),
                                        placedReplicas,
                                        placement.spec().replicas(),
                                        replicasToEvict,
                                        member.name,
                                        placement.status().reason()));
            }
        }
        if (!needsMoreReplicas && replicasToEvict > 0) {
            invariants.report(
                    placement.key()
                            + " remains on an ineligible member although it is fully placed"
                            + " elsewhere");
        }
    }

    private boolean hasCapacity(Placement placement, MemberModel member) {
        ResourceVector podRequest = placement.spec().request();
        return member.nodes.stream().anyMatch(node -> node.free().covers(podRequest))
                && invariants
                        .unclaimedCapacity(state, member.name, Optional.empty())
                        .covers(podRequest);
    }

    private boolean allowsNewReplicas(PlacementPolicy policy, MemberModel member) {
        return member.reachable
                && objectCache
                        .member(state, member.name)
                        .filter(stored ->
                                stored.isReady() && PolicyOracle.allowsNewReplicas(policy, stored))
                        .isPresent();
    }

    private boolean allowsExistingReplicas(PlacementPolicy policy, MemberModel member) {
        return member.reachable
                && objectCache
                        .member(state, member.name)
                        .filter(stored -> PolicyOracle.allowsExistingReplicas(policy, stored))
                        .isPresent();
    }
}
