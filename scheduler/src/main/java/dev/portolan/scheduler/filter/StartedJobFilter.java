package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.Optional;

/**
 * Keeps a Job or a bare Pod in the clusters where it has started, since a move would repeat
 * finished work. The Job is free to move if those clusters are lost or cannot run its pods.
 */
public final class StartedJobFilter implements ClusterFilter {
    @Override
    public String name() {
        return "started";
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        if (startedOn(context).isEmpty()) {
            return;
        }
        for (int cluster = 0; cluster < context.clusterCount(); cluster++) {
            if (!context.isAssignedTo(cluster)) {
                results.reject(cluster, FilterResult.KEEP_ONLY);
            }
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "because another cluster has got the work";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        String kind = context.request().workload().ref().kind();
        return startedOn(context)
                .map(member -> "the " + kind + " was applied to " + member + ", and finishes there")
                .orElse("");
    }

    private static Optional<ClusterName> startedOn(SchedulingContext context) {
        if (!context.request().workload().runsOnce()) {
            return Optional.empty();
        }
        return context.request().current().stream()
                .flatMap(placement -> placement.status().clusters().stream())
                .filter(clusterStatus -> clusterStatus.applied().isPresent())
                .map(Placement.ClusterStatus::cluster)
                .filter(member -> canFinish(context, context.fleet().indexOf(member)))
                .findFirst();
    }

    private static boolean canFinish(SchedulingContext context, int cluster) {
        return cluster >= 0
                && context.replicasOn(cluster) > 0
                && context.member(cluster).lostSince().isEmpty();
    }
}
