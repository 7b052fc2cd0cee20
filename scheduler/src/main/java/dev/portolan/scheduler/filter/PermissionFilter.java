package dev.portolan.scheduler.filter;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.VolumeLocation;
import dev.portolan.scheduler.fleet.SchedulingContext;

/**
 * Rejects new replicas on clusters for which the policy's author, the user with whose permissions
 * it acts, lacks the RBAC verb {@code place}. Running replicas stay, so that a mistake in a
 * RoleBinding causes no outage.
 */
public final class PermissionFilter implements ClusterFilter {
    @Override
    public String name() {
        return PlacementVerdict.NOT_PERMITTED;
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        PlacePermission permission = context.request().permission();
        if (permission.everywhere()) {
            return;
        }
        for (int c = 0; c < context.clusterCount(); c++) {
            if (!permission.allows(context.member(c).name()) && !isFailoverTarget(context, c)) {
                results.reject(c, FilterResult.KEEP_ONLY);
            }
        }
    }

    /**
     * Returns true if the cluster holds the primary copy of the workload's replicated volumes, but
     * not yet the workload. The copy was placed with permission, so the pods may follow a failover
     * to it.
     */
    private static boolean isFailoverTarget(SchedulingContext context, int cluster) {
        for (VolumeLocation copy : context.request().volumes()) {
            if (copy.primary() && copy.cluster().equals(context.member(cluster).name())) {
                return !context.isAssignedTo(cluster);
            }
        }
        return false;
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "because the policy's author has no permission to place there";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        return denial(context, context.member(cluster).name().value());
    }

    @Override
    public String waitReason(SchedulingContext context) {
        return context.request().permission().allowsNoCluster()
                ? denial(context, "any cluster")
                : "";
    }

    private static String denial(SchedulingContext context, String cluster) {
        return context.request().policy().display()
                + " may not use "
                + cluster
                + ": "
                + context.request().permission().denial();
    }
}
