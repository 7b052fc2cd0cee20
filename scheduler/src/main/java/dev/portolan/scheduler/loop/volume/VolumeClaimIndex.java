package dev.portolan.scheduler.loop.volume;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An index of placements by the PersistentVolumeClaims that they mount, so that workloads that
 * share a claim can be placed in the same cluster. Not thread-safe.
 */
public final class VolumeClaimIndex {
    private final Map<ResourceKey, Map<String, Set<ClusterName>>> usersByClaim = new HashMap<>();
    private final Map<ResourceKey, List<ResourceKey>> claimsByPlacement = new HashMap<>();

    /** Adds a placement that is not in the index. A placement without volumes is ignored. */
    public void add(Placement placement) {
        List<ResourceKey> claims =
                placement.spec().dependencies().stream()
                        .filter(dependency ->
                                dependency.plural().equals(ResourceType.VOLUME_CLAIMS.plural()))
                        .map(dependency -> dependency.key(placement.namespace()))
                        .toList();
        if (claims.isEmpty() || placement.replicasWithVolumes().isEmpty()) {
            return;
        }
        claimsByPlacement.put(placement.key(), claims);
        for (ResourceKey claim : claims) {
            usersByClaim
                    .computeIfAbsent(claim, _ -> new HashMap<>())
                    .put(placement.name(), placement.replicasWithVolumes().keySet());
        }
    }

    public void remove(ResourceKey placement) {
        for (ResourceKey claim : claimsByPlacement.getOrDefault(placement, List.of())) {
            usersByClaim.computeIfPresent(
                    claim,
                    (_, users) -> {
                        users.remove(placement.name());
                        return users.isEmpty() ? null : users;
                    });
        }
        claimsByPlacement.remove(placement);
    }

    /**
     * Returns the clusters of each placement that mounts a claim, except for the named placement.
     */
    List<Set<ClusterName>> otherUsers(ResourceKey claim, String placement) {
        return usersByClaim.getOrDefault(claim, Map.of()).entrySet().stream()
                .filter(user -> !user.getKey().equals(placement))
                .map(Map.Entry::getValue)
                .toList();
    }
}
