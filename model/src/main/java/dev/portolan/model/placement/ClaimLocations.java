package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ImmutableCopy;

import java.util.Map;
import java.util.Set;

/**
 * The clusters that hold the PersistentVolumeClaims of one workload, which the scheduler uses to
 * keep replicas with their data.
 *
 * @param shared the clusters that hold each claim which all replicas mount by name; a claim that
 *     exists nowhere yet is omitted
 * @param replicas by cluster, the StatefulSet replicas needed to mount all existing claims of its
 *     {@code volumeClaimTemplates}
 * @param unlisted clusters that may hold its data, but have too many claims to list them in their
 *     status
 */
public record ClaimLocations(
        Map<String, Set<ClusterName>> shared,
        Map<ClusterName, OrdinalRange> replicas,
        Set<ClusterName> unlisted) {
    public static final ClaimLocations NONE = new ClaimLocations(Map.of(), Map.of(), Set.of());

    public ClaimLocations {
        shared = ImmutableCopy.of(shared);
        replicas = ImmutableCopy.of(replicas);
        unlisted = ImmutableCopy.of(unlisted);
    }

    /** Returns true if the cluster already has the volumes of at least one replica. */
    public boolean hasVolumesOn(ClusterName cluster) {
        return replicas.containsKey(cluster) || (!shared.isEmpty() && hasSharedClaimsOn(cluster));
    }

    /**
     * Returns true if the cluster holds every existing shared claim. Returns false while any
     * cluster's claims are unlisted, because the data may be there.
     */
    public boolean hasSharedClaimsOn(ClusterName cluster) {
        return unlisted.isEmpty()
                && shared.values().stream().allMatch(clusters -> clusters.contains(cluster));
    }
}
