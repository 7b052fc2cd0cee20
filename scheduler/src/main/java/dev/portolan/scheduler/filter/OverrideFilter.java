package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.scheduler.fleet.SchedulingContext;

/**
 * Rejects new replicas on clusters for which an override of the policy fails, because no copy can
 * be rendered for them. Assigned replicas stay, with the copy that they have.
 */
public final class OverrideFilter implements ClusterFilter {
    @Override
    public String name() {
        return PlacementVerdict.OVERRIDE_FAILS;
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        for (int cluster : context.demands().overridden()) {
            if (context.demands().on(cluster).failure().isPresent()) {
                results.reject(cluster, FilterResult.KEEP_ONLY);
            }
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "because an override fails there";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return context.demands().on(cluster).failure().orElseThrow();
    }
}
