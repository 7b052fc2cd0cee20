package dev.portolan.model.placement;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.workload.Workload;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The scheduler's input for one workload.
 *
 * @param current the existing placement, if there is one
 * @param volumes the copies of the workload's replicated volumes; empty if they are not protected.
 *     While a copy is primary, the workload can run only in its cluster
 * @param quotas the quota limits of the workload's namespace
 * @param pluginResponses the responses of the plugins that the policy enables
 * @param freedByPreemption the capacity that preempting other workloads would free, by cluster; the
 *     scheduler treats it as free
 * @param claims the clusters that hold the workload's PersistentVolumeClaims
 * @param permission the clusters that the policy's author may use
 * @param updatedMembers the clusters to which a staged rollout has given a version that has not yet
 *     passed all waves
 * @param takenNodes the eligible nodes of each cluster from which other workloads' pods exclude
 *     this one's
 * @param awaited the clusters in which it is the turn of a Job that is ahead in line
 * @param uncallable the clusters that take no calls, if the workload backs an exported Service
 */
@RecordBuilder
public record PlacementRequest(
        Workload workload,
        PlacementPolicy policy,
        Optional<Placement> current,
        List<VolumeLocation> volumes,
        List<QuotaLimit> quotas,
        List<PluginResponse> pluginResponses,
        Map<ClusterName, ResourceVector> freedByPreemption,
        ClaimLocations claims,
        PlacePermission permission,
        Set<ClusterName> updatedMembers,
        Map<ClusterName, Integer> takenNodes,
        Set<ClusterName> awaited,
        Set<ClusterName> uncallable)
        implements PlacementRequestBuilder.With {
    public PlacementRequest {
        volumes = List.copyOf(volumes);
        quotas = List.copyOf(quotas);
        pluginResponses = List.copyOf(pluginResponses);
        freedByPreemption = ImmutableCopy.of(freedByPreemption);
        updatedMembers = ImmutableCopy.of(updatedMembers);
        takenNodes = ImmutableCopy.of(takenNodes);
        awaited = ImmutableCopy.of(awaited);
        uncallable = ImmutableCopy.of(uncallable);
    }

    /**
     * Returns how many replicas are pinned to each cluster by their volumes. The map is empty if
     * the workload may move freely, or if its volumes are replicated and it follows their writable
     * copy.
     *
     * <p>The counts come from the current placement. A StatefulSet's existing claims add to them if
     * the placement pins nothing, or if the policy may use more clusters.
     */
    public Map<ClusterName, Integer> pinnedByVolumes() {
        if (!mustStayWithVolumes()) {
            return Map.of();
        }
        Map<ClusterName, Integer> pinned =
                new TreeMap<>(current.map(Placement::replicasWithVolumes).orElse(Map.of()));
        if (workload.claimTemplates().isEmpty()) {
            // With only shared claims, a cluster that lacks them pins nothing. This lets running
            // replicas move to a claim that was added later.
            pinned.keySet().removeIf(cluster -> !claims.hasSharedClaimsOn(cluster));
        } else if (pinned.isEmpty() || dividesAmongMoreThan(pinned.size())) {
            claims.replicas()
                    .forEach((cluster, range) -> pinned.merge(cluster, range.size(), Math::max));
        }
        return Collections.unmodifiableMap(pinned);
    }

    /**
     * Returns true if the policy may divide replicas among more clusters than this. Under other
     * policies, claims left behind by a permitted move could pull the workload back to stale data.
     */
    private boolean dividesAmongMoreThan(int clusters) {
        int max = policy.spec().maxClusters();
        return policy.spec().replicas().mode() == ReplicaRule.Mode.Divide
                && (max == 0 || max > clusters);
    }

    /**
     * Returns true if the workload has persistent data that does not move with it, and must not
     * start without it.
     */
    public boolean mustStayWithVolumes() {
        return workload.isPinnedToVolumes(policy)
                && volumes.stream().noneMatch(VolumeLocation::primary);
    }

    /**
     * Returns the members to use last, because the workload was unhealthy there. Volumes come
     * first.
     */
    public List<ClusterName> failedMembers() {
        return current.filter(placement ->
                        !placement.status().unhealthy().isEmpty()
                                && volumes.isEmpty()
                                && !mustStayWithVolumes())
                .map(placement -> placement.status().failedMembers())
                .orElse(List.of());
    }
}
