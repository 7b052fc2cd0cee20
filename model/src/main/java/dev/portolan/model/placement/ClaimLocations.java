package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;

import java.util.Map;
import java.util.Set;

/**
 * The clusters that hold the PersistentVolumeClaims of one workload.
 *
 * @param shared the clusters of each claim that its pods mount by name; a claim that is nowhere yet
 *     is left out
 * @param replicas by cluster, the number of replicas that it takes to mount all existing claims of
 *     its {@code volumeClaimTemplates}
 * @param unlisted clusters that may hold its data, but have too many claims to list them
 */
public record ClaimLocations(
        Map<String, Set<ClusterName>> shared,
        Map<ClusterName, Integer> replicas,
        Set<ClusterName> unlisted) {
    public static final ClaimLocations NONE = new ClaimLocations(Map.of(), Map.of(), Set.of());

    public ClaimLocations {
        shared = Map.copyOf(shared);
        replicas = Map.copyOf(replicas);
        unlisted = Set.copyOf(unlisted);
    }

    /** Returns true if the cluster already has the volumes of at least one replica. */
    public boolean hasVolumesOn(ClusterName cluster) {
        return replicas.containsKey(cluster) || (!shared.isEmpty() && hasSharedClaimsOn(cluster));
    }

    /** Returns true if the cluster is known to lack none of the shared claims. */
    public boolean hasSharedClaimsOn(ClusterName cluster) {
        return unlisted.isEmpty()
                && shared.values().stream().allMatch(clusters -> clusters.contains(cluster));
    }
}
