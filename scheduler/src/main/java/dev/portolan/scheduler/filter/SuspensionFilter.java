package dev.portolan.scheduler.filter;

import dev.portolan.scheduler.fleet.SchedulingContext;

/**
 * Rejects new replicas on suspended clusters, where they would not be created. Existing replicas
 * stay. A workload with protected volumes is exempt, because it must follow their primary.
 */
public final class SuspensionFilter implements ClusterFilter {
    @Override
    public String name() {
        return "suspended";
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        if (context.request().volumes().isEmpty()) {
            for (int cluster : context.fleet().suspended()) {
                results.reject(cluster, FilterResult.KEEP_ONLY);
            }
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "for being suspended";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return "propagation to " + context.member(cluster).name() + " is suspended";
    }
}
