package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.scheduler.fleet.SchedulingContext;

/**
 * Rejects new replicas on clusters that run a staged rollout's new version, so that replicas which
 * move get the stable one. Existing replicas stay.
 */
public final class RolloutFilter implements ClusterFilter {

    @Override
    public String name() {
        return "rollout";
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        for (ClusterName member : context.request().updatedMembers()) {
            int cluster = context.fleet().indexOf(member);
            if (cluster >= 0) {
                results.reject(cluster, FilterResult.KEEP_ONLY);
            }
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "for running a version that has not passed all waves";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return context.member(cluster).name() + " runs a version that has not passed all waves";
    }
}
