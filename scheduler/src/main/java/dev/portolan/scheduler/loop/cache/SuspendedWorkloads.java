package dev.portolan.scheduler.loop.cache;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.policy.PropagationRule;
import dev.portolan.model.resource.Document;

/** Tells whether the copies of a workload would ignore a decision to stop or move replicas. */
public final class SuspendedWorkloads {
    private SuspendedWorkloads() {}

    /** Returns true if the template, its policy or one of its members is suspended. */
    public static boolean isSuspended(ClusterCache cache, Placement placement, Document template) {
        return isSuspendedEverywhere(cache, placement, template)
                || placement.spec().clusters().stream()
                        .anyMatch(share -> isSuspended(cache, share.cluster()));
    }

    /** Returns true if the template or its policy is suspended. */
    public static boolean isSuspendedEverywhere(
            ClusterCache cache, Placement placement, Document template) {
        return PropagationAnnotations.isSuspended(template)
                || placement
                        .policyKey()
                        .filter(cache.policies()::containsKey)
                        .flatMap(cache::get)
                        .filter(policy -> PropagationRule.read(policy.content()).suspend())
                        .isPresent();
    }

    private static boolean isSuspended(ClusterCache cache, ClusterName name) {
        MemberCluster member = cache.members().get(name);
        return member != null && member.spec().suspend();
    }
}
