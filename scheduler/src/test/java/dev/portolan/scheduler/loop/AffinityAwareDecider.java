package dev.portolan.scheduler.loop;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.RelatedWorkload;
import dev.portolan.model.placement.ReservedCapacity;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.WorkloadAffinityTerm;
import dev.portolan.model.workload.WorkloadRef;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A fake scheduler that filters clusters by required affinity and anti-affinity, then delegates to
 * {@link FirstFitDecider}. Every topology key is treated as {@code cluster}. If no cluster passes,
 * a running workload stays where it is.
 */
final class AffinityAwareDecider implements PlacementDecider {
    private final PlacementDecider delegate = new FirstFitDecider();

    @Override
    public Plan decide(FleetView fleet, PlacementRequest request, Instant now) {
        Plan plan = delegate.decide(filterClusters(fleet, request), request, now);
        return plan.clusters().isEmpty() && !currentClusters(request).isEmpty()
                ? delegate.decide(fleet, request, now)
                : plan;
    }

    private static FleetView filterClusters(FleetView fleet, PlacementRequest request) {
        List<MemberCluster> members = new ArrayList<>();
        List<ReservedCapacity> claims = new ArrayList<>();
        for (int i = 0; i < fleet.members().size(); i++) {
            if (allows(fleet, fleet.members().get(i), request)) {
                members.add(fleet.members().get(i));
                claims.add(fleet.reservedCapacity().get(i));
            }
        }
        return new FleetView(
                fleet.basedOn(),
                members,
                claims,
                fleet.services(),
                fleet.callers(),
                fleet.relatedWorkloads());
    }

    private static boolean allows(FleetView fleet, MemberCluster member, PlacementRequest request) {
        PlacementPolicy.Spec policy = request.policy().spec();
        boolean runsHere = currentClusters(request).contains(member.name());
        for (WorkloadAffinityTerm term : policy.workloadAffinity().required()) {
            List<RelatedWorkload> matching = matching(fleet, request, term);
            boolean isInAffinityCycle =
                    runsHere && matching.stream().allMatch(RelatedWorkload::requiresColocation);
            if (!isInAffinityCycle && !readyClustersOf(matching, fleet).contains(member.name())) {
                return false;
            }
        }
        return policy.workloadAntiAffinity().required().stream()
                        .noneMatch(term ->
                                readyClustersOf(matching(fleet, request, term), fleet)
                                        .contains(member.name()))
                && (runsHere
                        || fleet.relatedWorkloads().stream()
                                .noneMatch(other ->
                                        !other.antiAffinityKeys().isEmpty()
                                                && other.clusters().contains(member.name())));
    }

    private static List<RelatedWorkload> matching(
            FleetView fleet, PlacementRequest request, WorkloadAffinityTerm term) {
        WorkloadRef self = request.workload().ref();
        return fleet.relatedWorkloads().stream()
                .filter(other ->
                        term.matches(
                                self.namespace(), other.workload().namespace(), other.labels()))
                .toList();
    }

    private static Set<ClusterName> readyClustersOf(
            List<RelatedWorkload> workloads, FleetView fleet) {
        Set<ClusterName> clusters = new HashSet<>();
        workloads.forEach(workload -> clusters.addAll(workload.clusters()));
        fleet.members().stream()
                .filter(member -> !member.isReady())
                .map(MemberCluster::name)
                .forEach(clusters::remove);
        return clusters;
    }

    private static List<ClusterName> currentClusters(PlacementRequest request) {
        return Optional.of(request)
                .flatMap(PlacementRequest::current)
                .map(placement -> placement.spec().clusters())
                .orElse(List.of())
                .stream()
                .map(ClusterReplicas::cluster)
                .toList();
    }
}
