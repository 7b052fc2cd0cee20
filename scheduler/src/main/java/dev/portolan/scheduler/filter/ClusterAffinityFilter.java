package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.policy.ClusterAffinity;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.MessageText;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.BitSet;

/**
 * Enforces the policy's {@code clusterAffinity}: names, exclusions, labels, provider, region and
 * zone.
 */
public final class ClusterAffinityFilter implements ClusterFilter {
    @Override
    public String name() {
        return PlacementVerdict.LEFT_OUT;
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        BitSet allowed = context.fleet().allowed(affinity(context));
        PlacementPolicy policy = context.request().policy();
        FilterResult result =
                policy.spec().evictUnmatched()
                                && !context.request().workload().isPinnedToVolumes(policy)
                        ? FilterResult.FORBID
                        : FilterResult.EVICT;
        for (int c = allowed.nextClearBit(0);
                c < context.clusterCount();
                c = allowed.nextClearBit(c + 1)) {
            results.reject(c, result);
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "by the policy's clusterAffinity";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        ClusterAffinity affinity = affinity(context);
        MemberCluster member = context.member(cluster);
        String policy = context.request().policy().display();
        if (!affinity.clusterNames().isEmpty()
                && !affinity.clusterNames().contains(member.name())) {
            return policy + " names only " + MessageText.list(affinity.clusterNames());
        }
        if (affinity.exclude().contains(member.name())) {
            return policy + " excludes " + member.name();
        }
        if (!affinity.labelSelector()
                .map(selector -> selector.matches(member.labels()))
                .orElse(true)) {
            return policy
                    + " requires the labels "
                    + affinity.labelSelector().map(LabelSelector::display).orElse("")
                    + ", but "
                    + member.name()
                    + " has "
                    + MessageText.pairs(member.labels());
        }
        return policy
                + " requires "
                + affinity.fieldSelector().map(LabelSelector::display).orElse("")
                + ", but "
                + member.name()
                + " has the provider \""
                + member.spec().provider()
                + "\", the region \""
                + member.spec().region()
                + "\" and "
                + MessageText.count(member.spec().zones().size(), "zone")
                + (member.spec().zones().isEmpty()
                        ? ""
                        : ": " + MessageText.list(member.spec().zones()));
    }

    private static ClusterAffinity affinity(SchedulingContext context) {
        return context.request().policy().spec().clusterAffinity();
    }
}
