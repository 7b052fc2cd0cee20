package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.VolumeLocation;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.Optional;

/**
 * Restricts a workload whose volumes are protected (replicated between clusters) to the cluster
 * with the primary copy, the only writable one. This holds even if that cluster is down: two
 * writers are worse than none. While there is no primary, replicas stay where they are.
 */
public final class PrimaryVolumeFilter implements ClusterFilter {
    @Override
    public String name() {
        return PlacementVerdict.NOT_PRIMARY;
    }

    @Override
    public boolean reportsFit() {
        return true;
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        if (context.request().volumes().isEmpty()) {
            return;
        }
        Optional<VolumeLocation> primary = primary(context);
        if (primary.isPresent()) {
            int primaryCluster = context.fleet().indexOf(primary.get().cluster());
            rejectAllExcept(primaryCluster, context, results, FilterResult.FORBID);
        } else if (context.request().current().isPresent()) {
            rejectAllExcept(-1, context, results, FilterResult.KEEP_ONLY);
        }
    }

    private static void rejectAllExcept(
            int primaryCluster,
            SchedulingContext context,
            FilterResults results,
            FilterResult result) {
        for (int c = 0; c < context.clusterCount(); c++) {
            if (c != primaryCluster) {
                results.reject(c, result);
            }
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "because " + describePrimary(context);
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return describePrimary(context);
    }

    private static String describePrimary(SchedulingContext context) {
        return primary(context)
                .map(volume -> "the protected volumes are writable only on " + volume.cluster())
                .orElse("the protected volumes have no primary yet");
    }

    private static Optional<VolumeLocation> primary(SchedulingContext context) {
        return context.request().volumes().stream().filter(VolumeLocation::primary).findFirst();
    }
}
