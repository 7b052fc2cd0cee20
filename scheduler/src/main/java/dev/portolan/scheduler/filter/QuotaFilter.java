package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.scheduler.fleet.QuotaAllowance;
import dev.portolan.scheduler.fleet.SchedulingContext;

/**
 * Rejects new replicas on clusters where the namespace's quotas do not admit the minimum share: one
 * pod, or all parallel pods of a Job that must go to a single cluster. Assigned replicas stay.
 */
public final class QuotaFilter implements ClusterFilter {
    @Override
    public String name() {
        return PlacementVerdict.OVER_QUOTA;
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        QuotaAllowance allowance = context.quota();
        int minimum = context.minimumShare();
        for (int c = 0; c < context.clusterCount() && !allowance.isUnlimited(); c++) {
            if (allowance.maxTotal() < minimum || allowance.maxOn(c) < minimum) {
                results.reject(c, FilterResult.KEEP_ONLY);
            }
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "by a quota";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return context.quota().explainLimitOn(cluster, context.demands().replicas(cluster));
    }
}
