package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.scheduler.fleet.SchedulingContext;

/** Keeps a Job from the clusters that are making room for one that is ahead in line. */
public final class TurnFilter implements ClusterFilter {
    @Override
    public String name() {
        return PlacementVerdict.NOT_ITS_TURN;
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        context.request()
                .awaited()
                .forEach(name ->
                        results.reject(context.fleet().indexOf(name), FilterResult.KEEP_ONLY));
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "in favour of a Job that is ahead in line";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return context.member(cluster).name() + " is making room for a Job that is ahead in line";
    }
}
