package dev.portolan.scheduler.loop.volume;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClaimLocations;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.OrdinalRange;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.VolumeRequirement;
import dev.portolan.model.workload.Workload;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the clusters that hold a workload's PersistentVolumeClaims, so that the scheduler keeps it
 * with its data. Members report bound claims in {@code MemberCluster.status.volumeClaims}. A claim
 * that no member reports yet is assumed to be where the workloads that mount it are placed. Pure.
 *
 * @param current the workload's own placement
 */
public record VolumeClaimLocator(
        Workload workload,
        Optional<Placement> current,
        Collection<MemberCluster> members,
        VolumeClaimIndex claimIndex) {
    private static final Pattern ORDINAL = Pattern.compile("0|[1-9][0-9]{0,8}");

    /**
     * Returns the clusters of each claim that all replicas share, the StatefulSet replicas with
     * claims in each cluster, and the clusters that may hold unknown data. The latter report the
     * placeholder {@code UNLISTED} because they have too many claims to list. They do not matter to
     * a workload that is already placed with all its claims.
     */
    public ClaimLocations locate() {
        if (!workload.hasPersistentData()) {
            return ClaimLocations.NONE;
        }
        List<ResourceKey> claims =
                workload.dependencies().stream()
                        .filter(key -> key.type().equals(ResourceType.VOLUME_CLAIMS))
                        .toList();
        Map<String, Set<ClusterName>> shared = new HashMap<>();
        claims.forEach(claim ->
                clustersHolding(claim).ifPresent(clusters -> shared.put(claim.name(), clusters)));
        boolean runsWithItsClaims =
                !assignedClusters().isEmpty() && claims.stream().allMatch(this::wasMounted);
        return new ClaimLocations(
                shared,
                replicasWithClaims(),
                runsWithItsClaims ? Set.of() : membersReporting(MemberCluster.Status.UNLISTED));
    }

    /**
     * Returns the clusters in which the workload finds a claim's data, or empty for a new claim.
     * The workload's own clusters include the ones where its replicas have stopped but left volumes
     * behind.
     */
    private Optional<Set<ClusterName>> clustersHolding(ResourceKey claim) {
        Set<ClusterName> bound = membersReporting(claim.name());
        Set<ClusterName> ownClusters =
                current.map(placement -> placement.replicasWithVolumes().keySet()).orElse(Set.of());
        Optional<Set<ClusterName>> inUse =
                claimIndex.otherUsers(claim, workload.ref().placementName()).stream()
                        .reduce(VolumeClaimLocator::intersection);
        if (bound.isEmpty()) {
            return wasMounted(claim) && !ownClusters.isEmpty() ? Optional.of(ownClusters) : inUse;
        }
        // Among several volumes of one name, the ones in use have the current data.
        Set<ClusterName> holders =
                new HashSet<>(
                        inUse.map(used -> intersection(used, bound))
                                .filter(used -> !used.isEmpty())
                                .orElse(bound));
        holders.addAll(intersection(ownClusters, bound));
        if (wasMounted(claim)) {
            holders.addAll(assignedClusters());
        }
        return Optional.of(holders);
    }

    /**
     * Returns, per cluster, the StatefulSet replicas up to the highest ordinal that has a claim
     * there. They begin after the lower claims of other clusters.
     */
    private Map<ClusterName, OrdinalRange> replicasWithClaims() {
        Map<ClusterName, NavigableSet<Integer>> byMember = new HashMap<>();
        NavigableSet<Integer> all = new TreeSet<>(Set.of(workload.firstOrdinal() - 1));
        for (VolumeRequirement template : workload.claimTemplates()) {
            // Kubernetes names such a claim TEMPLATE-STATEFULSET-ORDINAL.
            String prefix = template.claim().substring(0, template.claim().lastIndexOf('-') + 1);
            for (MemberCluster member : members) {
                claimsOf(member).stream()
                        .filter(name -> name.startsWith(prefix))
                        .map(name -> name.substring(prefix.length()))
                        .filter(ORDINAL.asMatchPredicate())
                        .map(Integer::valueOf)
                        .filter(ordinal ->
                                ordinal >= workload.firstOrdinal()
                                        && ordinal - workload.firstOrdinal() < workload.replicas())
                        .forEach(ordinal ->
                                byMember.computeIfAbsent(member.name(), _ -> new TreeSet<>())
                                        .add(ordinal));
            }
        }
        byMember.values().forEach(all::addAll);
        return Maps.transformValues(
                byMember,
                own -> new OrdinalRange(all.headSet(own.first()).last() + 1L, own.last() + 1L));
    }

    /**
     * Returns true if the workload already mounted the claim at its last decision, which recorded
     * it as a dependency.
     */
    private boolean wasMounted(ResourceKey claim) {
        return current.stream()
                .flatMap(placement -> placement.spec().dependencies().stream())
                .anyMatch(dependency -> dependency.key(claim.namespace()).equals(claim));
    }

    /** Returns the clusters to which the current placement assigns at least one replica. */
    private List<ClusterName> assignedClusters() {
        return current.stream()
                .flatMap(placement -> placement.spec().clusters().stream())
                .filter(share -> share.replicas() > 0)
                .map(ClusterReplicas::cluster)
                .toList();
    }

    private Set<ClusterName> membersReporting(String claim) {
        return members.stream()
                .filter(member -> claimsOf(member).contains(claim))
                .map(MemberCluster::name)
                .collect(Collectors.toSet());
    }

    private List<String> claimsOf(MemberCluster member) {
        return member.status().claimsIn(workload.ref().namespace());
    }

    private static Set<ClusterName> intersection(Set<ClusterName> left, Set<ClusterName> right) {
        return left.stream().filter(right::contains).collect(Collectors.toSet());
    }
}
