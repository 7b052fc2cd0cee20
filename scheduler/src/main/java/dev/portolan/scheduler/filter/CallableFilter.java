package dev.portolan.scheduler.filter;

import dev.portolan.scheduler.fleet.SchedulingContext;

/** Takes an exported workload off the clusters that other members cannot call. */
public final class CallableFilter implements ClusterFilter {
    @Override
    public String name() {
        return "callable";
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        context.request()
                .uncallable()
                .forEach(name -> results.reject(context.fleet().indexOf(name), FilterResult.EVICT));
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "because no other member could call the exported Service there";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return context.member(cluster).name()
                + " has no gateway address, so no other member could call the exported Service";
    }
}
