package dev.portolan.chaos.federation;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.Comparator;
import java.util.Optional;

/**
 * The semantics of placement policies as pure functions for the invariant checks, implemented
 * independently of the scheduler.
 */
final class PolicyOracle {
    private PolicyOracle() {}

    /**
     * Returns true for the workloads of the placement stories. The oracle knows no volumes,
     * restores or adoption.
     */
    static boolean covers(ResourceKey template) {
        return template.type().equals(ResourceType.DEPLOYMENTS)
                && template.namespace().equals(RandomPlacementActs.SHOP);
    }

    static boolean covers(Placement placement) {
        return placement.spec().workload().kind().equals("Deployment")
                && covers(templateKey(placement));
    }

    /**
     * Returns the policy that applies to an object: the one with the highest priority, with ties
     * broken by name.
     */
    static Optional<PlacementPolicy> effectivePolicy(StateAtRevision state, Document template) {
        return state.list(ResourceType.PLACEMENT_POLICIES, Namespace.NONE).stream()
                .map(object -> PlacementPolicy.read(object.content()))
                .filter(policy -> policy.selects(template))
                .min(
                        Comparator.comparingInt(
                                        (PlacementPolicy policy) -> -policy.spec().priority())
                                .thenComparing(PlacementPolicy::name));
    }

    static Optional<PlacementPolicy> effectivePolicy(StateAtRevision state, Placement placement) {
        return state.get(templateKey(placement))
                .flatMap(object -> effectivePolicy(state, object.content()));
    }

    static ResourceKey templateKey(Placement placement) {
        return new ResourceKey(
                ResourceType.DEPLOYMENTS,
                placement.namespace(),
                placement.spec().workload().name());
    }

    /** Returns true if new replicas may be placed on a member, ignoring capacity and readiness. */
    static boolean allowsNewReplicas(PlacementPolicy policy, MemberCluster member) {
        return policy.spec().clusterAffinity().allows(member)
                && member.spec().taints().stream().allMatch(taint -> tolerates(policy, taint));
    }

    /** Returns true if replicas may stay on a member indefinitely, ignoring readiness. */
    static boolean allowsExistingReplicas(PlacementPolicy policy, MemberCluster member) {
        return policy.spec().clusterAffinity().allows(member)
                && member.spec().taints().stream()
                        .filter(taint -> taint.effect() == Taint.Effect.NoExecute)
                        .allMatch(taint -> tolerates(policy, taint));
    }

    private static boolean tolerates(PlacementPolicy policy, Taint taint) {
        return policy.spec().tolerations().stream()
                .anyMatch(toleration -> toleration.tolerates(taint));
    }
}
