package dev.portolan.scheduler.loop.view;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberNodes;
import dev.portolan.model.placement.ClaimLocations;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ClusterAffinity;
import dev.portolan.model.policy.ClusterGroup;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.VolumeAffinity;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.rollout.StagedRollout;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.volume.ProtectedVolumeLocator;
import dev.portolan.scheduler.loop.volume.VolumeClaimIndex;
import dev.portolan.scheduler.loop.volume.VolumeClaimLocator;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the scheduling algorithm's request for one workload from the loop's caches, and adjusts
 * the policy to the workload's kind and volumes.
 *
 * @param quotas quota usage, including decisions in flight
 */
record PlacementRequestFactory(
        ClusterCache cache,
        FleetViewBuilder fleet,
        QuotaUsageTracker quotas,
        WorkloadCache workloads,
        VolumeClaimIndex claims,
        WaitingLine line) {
    PlacementRequest create(
            Workload workload,
            PlacementPolicy policy,
            Map<ClusterName, ResourceVector> freedCapacity) {
        ProtectedVolumeLocator volumes = cache.protectedVolumes();
        PlacePermission permission = cache.permissions().permissionFor(policy, workload.ref());
        List<QuotaLimit> limits = quotas.limitsFor(workload);
        Optional<Placement> current = startingPoint(workload, permission, limits);
        ClaimLocations locations =
                new VolumeClaimLocator(workload, current, cache.members().values(), claims)
                        .locate();
        return new PlacementRequest(
                OutgoingPods.withTheirRequests(
                        fleet.groups().admit(workload, current), cache, workloads),
                effectivePolicy(adjustForKind(policy, workload.ref()), workload, volumes),
                current,
                volumes.locate(
                        workload.ref(),
                        preferred ->
                                isReady(preferred)
                                        && permission.allows(preferred)
                                        && !hasVolumes(current)
                                        && locations.equals(ClaimLocations.NONE)),
                limits,
                policy.spec().plugins().isEmpty()
                        ? List.of()
                        : workloads.pluginResponses().get(Placement.key(workload.ref())),
                freedCapacity,
                locations,
                permission,
                updatedMembers(workload),
                fleet.exclusions().takenNodes(workload, cache.members()),
                line.closedTo(workload),
                uncallableFor(workload));
    }

    Set<ClusterName> uncallableFor(Workload workload) {
        return workload.serves().stream()
                        .anyMatch(service ->
                                cache.get(service.key(ResourceType.SERVICE_EXPORTS)).isPresent())
                ? fleet.groups().uncallable()
                : Set.of();
    }

    private Set<ClusterName> updatedMembers(Workload workload) {
        return cache.get(StagedRollout.key(Placement.key(workload.ref())))
                .map(rollout -> StagedRollout.read(rollout.content()).status().updatedMembers())
                .orElse(Set.of());
    }

    /**
     * Returns the placement to start from. Copies that a previous control cluster left running are
     * adopted only if the policy may use their clusters; otherwise adoption would keep replicas on
     * a forbidden cluster.
     */
    private Optional<Placement> startingPoint(
            Workload workload, PlacePermission permission, List<QuotaLimit> limits) {
        ResourceKey key = Placement.key(workload.ref());
        var admission = new AdoptionLimits(workload, limits, member -> capacityFor(key, member));
        return cache.startingPoint(workload, admission::admit)
                .filter(start ->
                        permission.everywhere()
                                || start.spec().clusters().stream()
                                        .allMatch(share -> permission.allows(share.cluster())))
                .or(() -> cache.placement(key));
    }

    private ResourceVector capacityFor(ResourceKey placement, ClusterName name) {
        MemberCluster member = Objects.requireNonNull(cache.members().get(name));
        return MemberNodes.atMaximum(member)
                .allocatable()
                .minus(member.status().foreign())
                .minus(fleet.heldByOthers(placement, name))
                .max(ResourceVector.ZERO);
    }

    private static boolean hasVolumes(Optional<Placement> current) {
        return current.filter(placement -> !placement.replicasWithVolumes().isEmpty()).isPresent();
    }

    /**
     * Replaces a division that the kind does not allow: a DaemonSet goes everywhere, a Job to one
     * cluster.
     */
    private static PlacementPolicy adjustForKind(PlacementPolicy policy, WorkloadRef ref) {
        ReplicaRule rule = policy.spec().replicas();
        if (rule.mode() != ReplicaRule.Mode.Divide) {
            return policy;
        }
        if (ref.isBatch()) {
            return withSpec(
                    policy,
                    policy.spec()
                            .inOneCluster(
                                    new ReplicaRule(
                                            rule.mode(),
                                            rule.division().usesWeights()
                                                    ? ReplicaRule.Division.Weighted
                                                    : rule.division(),
                                            rule.perCluster().stream()
                                                    .map(ReplicaRule.PerCluster::withoutBounds)
                                                    .toList(),
                                            rule.allOrNothing(),
                                            ReplicaRule.Rescheduling.IfRequired)));
        }
        return ref.kind().equals("DaemonSet")
                ? withSpec(policy, policy.spec().withReplicaRule(ReplicaRule.DUPLICATE))
                : policy;
    }

    private boolean isReady(ClusterName name) {
        return Optional.ofNullable(cache.members().get(name))
                .map(MemberCluster::isReady)
                .orElse(false);
    }

    /**
     * Duplicates objects without pods, and {@link PerMemberJobs}, to all eligible clusters.
     * Restricts a workload with protected (replicated) volumes to one cluster, because only one may
     * write them.
     */
    private PlacementPolicy effectivePolicy(
            PlacementPolicy policy, Workload workload, ProtectedVolumeLocator volumes) {
        if (workload.request().pods() == 0 || PerMemberJobs.includes(workload.ref(), cache)) {
            return everywhere(policy);
        }
        return volumes.applicationFor(workload.ref())
                .map(application -> adjustForProtection(policy, application))
                .orElse(policy);
    }

    /** Returns the policy that duplicates to the clusters of all groups at once. */
    private PlacementPolicy everywhere(PlacementPolicy policy) {
        PlacementPolicy.Spec spec = policy.spec().withReplicaRule(ReplicaRule.DUPLICATE);
        List<ClusterGroup> groups = spec.clusterGroups();
        if (!groups.isEmpty()) {
            ClusterAffinity allowed = spec.clusterAffinity();
            Stream<ClusterName> ungrouped =
                    cache.members().values().stream()
                            .filter(member ->
                                    groups.stream()
                                            .noneMatch(group ->
                                                    group.clusterAffinity().allows(member)))
                            .map(MemberCluster::name);
            spec =
                    spec.withClusterGroups(List.of())
                            .withClusterAffinity(
                                    allowed.withExclude(
                                            Stream.concat(allowed.exclude().stream(), ungrouped)
                                                    .toList()));
        }
        return new PlacementPolicy(policy.namespace(), policy.name(), spec);
    }

    /**
     * Limits a workload with replicated volumes to one cluster. Until the application's status
     * names a primary (writable) copy, the workload stays with its claims. After that, volume
     * affinity is off so that it can follow a failover.
     */
    private static PlacementPolicy adjustForProtection(
            PlacementPolicy policy, ProtectedApplication application) {
        var oneCluster = new ReplicaRule(ReplicaRule.Mode.Divide, ReplicaRule.Division.Pack);
        VolumeAffinity affinity =
                application.status().workloadMember().isPresent()
                        ? VolumeAffinity.StartWithoutData
                        : VolumeAffinity.Required;
        return withSpec(
                policy, policy.spec().inOneCluster(oneCluster).withVolumeAffinity(affinity));
    }

    private static PlacementPolicy withSpec(PlacementPolicy policy, PlacementPolicy.Spec spec) {
        return new PlacementPolicy(policy.namespace(), policy.name(), spec);
    }
}
