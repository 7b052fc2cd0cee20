package dev.portolan.control.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Claim;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Neighbour;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.WorkloadTerm;
import dev.portolan.model.workload.WorkloadRef;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A fake scheduler that filters clusters by required affinity and anti-affinity, then delegates to {@link Nearest}. Every topology key is treated as {@code cluster}. If no cluster passes, a running workload stays where it is.
 */
final class Sociable implements PlacementDecider {
    private final PlacementDecider nearest = new Nearest();

    @Override
    public Plan decide(FleetView fleet, PlacementRequest request, Instant now) {
        Plan plan = nearest.decide(allowed(fleet, request), request, now);
        return plan.clusters().isEmpty() && !homes(request).isEmpty()
                ? nearest.decide(fleet, request, now)
                : plan;
    }

    private static FleetView allowed(FleetView fleet, PlacementRequest request) {
        List<MemberCluster> members = new ArrayList<>();
        List<Claim> claims = new ArrayList<>();
        for (int i = 0; i < fleet.members().size(); i++) {
            if (allows(fleet, fleet.members().get(i), request)) {
                members.add(fleet.members().get(i));
                claims.add(fleet.claims().get(i));
            }
        }
        return new FleetView(
                fleet.basedOn(),
                members,
                claims,
                fleet.services(),
                fleet.callers(),
                fleet.neighbours());
    }

    private static boolean allows(FleetView fleet, MemberCluster member, PlacementRequest request) {
        PlacementPolicy.Spec policy = request.policy().spec();
        boolean isHere = homes(request).contains(member.name());
        for (WorkloadTerm term : policy.workloadAffinity().required()) {
            List<Neighbour> meant = meant(fleet, request, term);
            boolean isFree = isHere && meant.stream().allMatch(Neighbour::follows);
            if (!isFree && !runOn(meant, fleet).contains(member.name())) {
                return false;
            }
        }
        return policy.workloadAntiAffinity().required().stream()
                        .noneMatch(term ->
                                runOn(meant(fleet, request, term), fleet).contains(member.name()))
                && (isHere
                        || fleet.neighbours().stream()
                                .noneMatch(other ->
                                        !other.repels().isEmpty()
                                                && other.clusters().contains(member.name())));
    }

    private static List<Neighbour> meant(
            FleetView fleet, PlacementRequest request, WorkloadTerm term) {
        WorkloadRef self = request.workload().ref();
        return fleet.neighbours().stream()
                .filter(other ->
                        term.matches(
                                self.namespace(), other.workload().namespace(), other.labels()))
                .toList();
    }

    private static Set<ClusterName> runOn(List<Neighbour> neighbours, FleetView fleet) {
        Set<ClusterName> clusters = new HashSet<>();
        neighbours.forEach(neighbour -> clusters.addAll(neighbour.clusters()));
        fleet.members().stream()
                .filter(member -> !member.isReady())
                .map(MemberCluster::name)
                .forEach(clusters::remove);
        return clusters;
    }

    private static List<ClusterName> homes(PlacementRequest request) {
        return Optional.of(request)
                .flatMap(PlacementRequest::current)
                .map(placement -> placement.spec().clusters())
                .orElse(List.of())
                .stream()
                .map(ClusterReplicas::cluster)
                .toList();
    }
}
