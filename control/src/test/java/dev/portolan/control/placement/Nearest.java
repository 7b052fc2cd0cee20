package dev.portolan.control.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.VolumePlace;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.workload.ServiceRef;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A predictable fake scheduler that records its requests and puts all replicas on one cluster. In order of preference, it picks the cluster with the primary volumes, the current cluster while it is ready or tolerated, the cluster of a called service, or the first ready cluster with enough capacity.
 */
final class Nearest implements PlacementDecider {
    final List<PlacementRequest> asked = new ArrayList<>();

    @Override
    public Plan decide(FleetView fleet, PlacementRequest request, Instant now) {
        asked.add(request);
        Optional<ClusterName> home =
                request.volumes().stream()
                        .filter(VolumePlace::primary)
                        .map(VolumePlace::cluster)
                        .findFirst()
                        .or(() -> current(fleet, request, now))
                        .or(() -> nearCalled(fleet, request))
                        .or(() ->
                                IntStream.range(0, fleet.members().size())
                                        .filter(i ->
                                                fleet.members().get(i).isReady()
                                                        && fits(fleet, i, request))
                                        .mapToObj(i -> fleet.members().get(i).name())
                                        .findFirst());
        int replicas = request.workload().replicas();
        return new Plan(
                request.workload(),
                request.policy(),
                fleet.basedOn(),
                home.map(name -> List.of(new ClusterReplicas(name, replicas))).orElse(List.of()),
                home.isPresent() ? 0 : replicas,
                0,
                false,
                List.of(),
                List.of(),
                Map.of(),
                home.map(name -> "goes to " + name).orElse("fits nowhere"));
    }

    private static Optional<ClusterName> current(
            FleetView fleet, PlacementRequest request, Instant now) {
        return request.current()
                .flatMap(placement ->
                        placement.spec().clusters().stream()
                                .map(ClusterReplicas::cluster)
                                .filter(name ->
                                        fleet.members().stream()
                                                .filter(member -> member.name().equals(name))
                                                .anyMatch(member -> stays(member, request, now)))
                                .findFirst());
    }

    private static boolean stays(MemberCluster member, PlacementRequest request, Instant now) {
        return member.isReady()
                || member.lostSince()
                        .flatMap(since ->
                                request.policy().spec().unreachableLimit().map(since::plus))
                        .map(now::isBefore)
                        .orElse(true);
    }

    private static Optional<ClusterName> nearCalled(FleetView fleet, PlacementRequest request) {
        for (ServiceRef called : request.workload().calls()) {
            for (ClusterName name :
                    fleet.services().getOrDefault(called, java.util.Map.of()).keySet()) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    private static boolean fits(FleetView fleet, int position, PlacementRequest request) {
        ResourceVector free = ResourceVector.ZERO.minus(fleet.claims().get(position).pending());
        for (var shape : fleet.members().get(position).status().nodeShapes()) {
            free = free.plus(shape.free().times(shape.count()));
        }
        return free.covers(request.workload().request().times(request.workload().replicas()));
    }
}
