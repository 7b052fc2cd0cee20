package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.Optional;

/**
 * Rejects new replicas on clusters where the workload's pods have been pending or refused for too
 * long, regardless of reported capacity. {@link SchedulingContext} releases the stuck replicas for
 * rescheduling.
 */
public final class PendingFilter implements ClusterFilter {
    @Override
    public String name() {
        return PlacementVerdict.PODS_STUCK;
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        for (int cluster : context.stuckClusters()) {
            results.reject(cluster, FilterResult.KEEP_ONLY);
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "because pods do not start there";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return statusOn(context, cluster)
                .flatMap(Placement.ClusterStatus::refusal)
                .map(refusal ->
                        context.member(cluster).name() + " refuses its pods: " + refusal.message())
                .orElse("");
    }

    private static Optional<Placement.ClusterStatus> statusOn(
            SchedulingContext context, int cluster) {
        return context.request().current().stream()
                .flatMap(placement -> placement.status().clusters().stream())
                .filter(clusterStatus ->
                        clusterStatus.cluster().equals(context.member(cluster).name()))
                .findFirst();
    }
}
