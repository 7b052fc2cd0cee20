package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.workload.Workload;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One workload to decide on.
 *
 * @param current where it is now, if it has been placed
 * @param volumes copies of its protected volumes; empty where nothing protects them. While a copy
 *     is primary, the workload can run nowhere else.
 * @param quotas the limits of its namespace; empty where there are none
 * @param opinions of the plug-ins that its policy names
 * @param yielded what others that run on a cluster would give up for it, as if they had
 * @param claimUsers the clusters with the volumes of each other workload that mounts one of its
 *     PersistentVolumeClaims, by the name of that workload's placement
 */
public record PlacementRequest(
        Workload workload,
        PlacementPolicy policy,
        Optional<Placement> current,
        List<VolumePlace> volumes,
        List<QuotaLimit> quotas,
        List<PluginOpinion> opinions,
        Map<ClusterName, ResourceVector> yielded,
        Map<String, Set<ClusterName>> claimUsers) {
    public PlacementRequest {
        volumes = List.copyOf(volumes);
        quotas = List.copyOf(quotas);
        opinions = List.copyOf(opinions);
        yielded = Map.copyOf(yielded);
        claimUsers = Map.copyOf(claimUsers);
    }

    /** A request on which no plug-in is asked and for which nobody gives way. */
    public PlacementRequest(
            Workload workload,
            PlacementPolicy policy,
            Optional<Placement> current,
            List<VolumePlace> volumes,
            List<QuotaLimit> quotas) {
        this(workload, policy, current, volumes, quotas, List.of(), Map.of(), Map.of());
    }

    /** A request in a namespace without quotas. */
    public PlacementRequest(
            Workload workload,
            PlacementPolicy policy,
            Optional<Placement> current,
            List<VolumePlace> volumes) {
        this(workload, policy, current, volumes, List.of());
    }

    /**
     * Returns how many replicas are pinned to each cluster by their volumes. The map is empty if
     * the workload may move freely, or follows the primary of its protected volumes.
     */
    public Map<ClusterName, Integer> pinnedByVolumes() {
        return current.isPresent() && staysWithVolumes()
                ? current.get().replicasWithVolumes()
                : Map.of();
    }

    /**
     * Returns true if the workload has no volumes yet and must start beside {@link #claimUsers}.
     */
    public boolean followsClaimUsers() {
        return !claimUsers.isEmpty() && staysWithVolumes() && pinnedByVolumes().isEmpty();
    }

    private boolean staysWithVolumes() {
        return workload.isPinnedToVolumes(policy)
                && volumes.stream().noneMatch(VolumePlace::primary);
    }
}
