package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.scheduler.fleet.SchedulingContext;

/**
 * Rejects new replicas on clusters that cannot fit the minimum share: one pod, or all parallel pods
 * of a Job that must go to a single cluster. Assigned replicas stay, since their capacity is
 * already reserved.
 */
public final class CapacityFilter implements ClusterFilter {
    @Override
    public String name() {
        return PlacementVerdict.FULL;
    }

    @Override
    public boolean reportsFit() {
        return true;
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        int minimum = context.minimumShare();
        for (int c = 0; c < context.clusterCount(); c++) {
            if (context.fit().maxPods(c) < minimum) {
                results.reject(c, FilterResult.KEEP_ONLY);
            }
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "for lack of capacity";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        int fits = context.fit().maxPods(cluster);
        return fits == 0
                ? context.fit().explainShortage(cluster)
                : "%s has capacity for %d of the %d pods that the Job runs in parallel"
                        .formatted(context.member(cluster).name(), fits, context.minimumShare());
    }
}
