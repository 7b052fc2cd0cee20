package dev.portolan.control.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Claim;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.model.workload.Workload;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Maintains the {@link FleetView} that the scheduling algorithm reads: the member clusters, the capacity that stored and in-flight placements hold on them, and the locations of services. Updates are incremental, so each decision sees the previous one. Not thread-safe.
 */
final class FleetAssembler {
    /**
 * Sorted by name. All views share this instance until a member changes, which lets the scheduler reuse work.
 */
    private List<MemberCluster> members = List.of();

    /**
 * Parallel to {@code members}.
 */
    private List<Held> held = List.of();

    private final Map<ClusterName, Held> heldOn = new HashMap<>();
    private final Map<ResourceKey, Known> placements = new HashMap<>();
    private final Map<ServiceRef, Set<ResourceKey>> serving = new HashMap<>();
    private final Map<ServiceRef, Set<ResourceKey>> calling = new HashMap<>();
    private final Map<ServiceRef, Map<ClusterName, Integer>> unplacedServices = new TreeMap<>();
    private final Neighbourhood neighbourhood;

    /**
 * The resources that placements hold on one cluster, which need not be a current member.
 */
    private static final class Held {
        private Claim claim = Claim.NONE;

        /**
 * Usage beyond the reservations, by pods that are about to terminate.
 */
        private ResourceVector leaving = ResourceVector.ZERO;

        Claim claim() {
            return claim;
        }

        void add(ResourceVector pending, ResourceVector total) {
            claim = new Claim(claim.pending().plus(pending), claim.total().plus(total));
        }

        void leave(ResourceVector used) {
            leaving = leaving.plus(used);
        }
    }

    private record Known(
            Placement placement,
            Optional<Workload> workload,
            Map<ClusterName, ResourceVector> releasing) {}

    /**
 * Creates a builder without members or placements.
 * @param neighbourhood an empty index, which this builder keeps up to date
 */
    FleetAssembler(Neighbourhood neighbourhood) {
        this.neighbourhood = neighbourhood;
    }

    /**
 * Replaces all member clusters.
 */
    void members(Collection<MemberCluster> reports) {
        members =
                List.copyOf(
                        reports.stream()
                                .sorted(Comparator.comparing(MemberCluster::name))
                                .toList());
        held = members.stream().map(member -> heldOn(member.name())).toList();
    }

    /**
 * Replaces the ready endpoint counts that members report. They locate services that no placement backs.
 */
    void services(Collection<MemberService> services) {
        unplacedServices.clear();
        for (MemberService service : services) {
            unplacedServices
                    .computeIfAbsent(
                            new ServiceRef(service.namespace(), service.spec().service()),
                            ref -> new TreeMap<>())
                    .put(service.spec().cluster(), service.spec().readyEndpoints());
        }
    }

    /**
 * Adds a placement that is not tracked yet.
 * @param replaced the stored placement, if {@code placement} is still in flight. Its reservations still count: the commit may be refused, and the state machine checks only a cluster's totals, so it would not notice an overcommitted node
 */
    void put(Placement placement, Optional<Placement> replaced, Optional<Workload> workload) {
        ResourceKey key = placement.key();
        var releasing = replaced.map(stored -> releasing(stored, placement)).orElse(Map.of());
        placements.put(key, new Known(placement, workload, releasing));
        count(placement, 1);
        countReleasing(releasing, 1);
        neighbourhood.put(placement);
        workload.ifPresent(known -> {
            known.serves().forEach(ref -> index(serving, ref).add(key));
            known.calls().forEach(ref -> index(calling, ref).add(key));
        });
    }

    /**
 * Removes a placement, if it is tracked.
 */
    void remove(ResourceKey key) {
        Known before = placements.remove(key);
        if (before == null) {
            return;
        }
        count(before.placement(), -1);
        countReleasing(before.releasing(), -1);
        neighbourhood.remove(before.placement());
        before.workload()
                .ifPresent(known -> {
                    known.serves().forEach(ref -> index(serving, ref).remove(key));
                    known.calls().forEach(ref -> index(calling, ref).remove(key));
                });
    }

    private static Set<ResourceKey> index(Map<ServiceRef, Set<ResourceKey>> index, ServiceRef ref) {
        return index.computeIfAbsent(ref, key -> new TreeSet<>());
    }

    /**
 * Returns the view for scheduling one workload, limited to the services that it calls or backs.
 */
    FleetView viewFor(Workload workload, PlacementPolicy policy, Revision basedOn) {
        ResourceKey key = Placement.key(workload.ref());
        Map<ServiceRef, Map<ClusterName, Integer>> services = new TreeMap<>();
        workload.calls()
                .forEach(ref -> services.put(ref, replicas(ref, serving, Optional.of(key))));
        workload.calls().stream()
                .filter(ref -> serving.getOrDefault(ref, Set.of()).isEmpty())
                .forEach(ref -> services.put(ref, unplacedServices.getOrDefault(ref, Map.of())));
        Map<ServiceRef, Map<ClusterName, Integer>> callers = new TreeMap<>();
        workload.serves()
                .forEach(ref -> callers.put(ref, replicas(ref, calling, Optional.of(key))));
        return new FleetView(
                basedOn,
                members,
                held.stream().map(Held::claim).toList(),
                services,
                callers,
                neighbourhood.of(workload, policy));
    }

    /**
 * Returns the view with all services, for rebalancing.
 */
    FleetView view(Revision basedOn) {
        Map<ServiceRef, Map<ClusterName, Integer>> services = new TreeMap<>(unplacedServices);
        serving.keySet()
                .forEach(ref -> services.put(ref, replicas(ref, serving, Optional.empty())));
        Map<ServiceRef, Map<ClusterName, Integer>> callers = new TreeMap<>();
        calling.keySet().forEach(ref -> callers.put(ref, replicas(ref, calling, Optional.empty())));
        return new FleetView(
                basedOn,
                members,
                held.stream().map(Held::claim).toList(),
                services,
                callers,
                List.of());
    }

    Claim claimOf(ClusterName cluster) {
        return heldOn(cluster).claim();
    }

    /**
 * Returns, per cluster, the resources that placements have released but their pods still use. One placement is left out.
 */
    Map<ClusterName, ResourceVector> leavingBut(ResourceKey one) {
        Map<ClusterName, ResourceVector> leaving = new TreeMap<>();
        heldOn.forEach((cluster, on) -> leaving.put(cluster, on.leaving));
        Optional.ofNullable(placements.get(one))
                .ifPresent(known ->
                        leaving(known.placement())
                                .forEach((cluster, own) ->
                                        leaving.merge(cluster, own, ResourceVector::minus)));
        leaving.values().removeIf(ResourceVector.ZERO::equals);
        return leaving;
    }

    /**
 * Returns true if all services that a workload calls, and all its required affinity targets, are placed.
 */
    boolean hasCompanyOf(Workload workload, PlacementPolicy policy) {
        return workload.calls().stream().allMatch(this::runs)
                && !neighbourhood.isMissed(workload, policy);
    }

    /**
 * Returns true if a placement backs the service, or a member reports ready endpoints for it.
 */
    private boolean runs(ServiceRef service) {
        return unplacedServices.getOrDefault(service, Map.of()).values().stream()
                        .anyMatch(count -> count > 0)
                || serving.getOrDefault(service, Set.of()).stream()
                        .flatMap(key -> Stream.ofNullable(placements.get(key)))
                        .anyMatch(known -> !known.placement().spec().clusters().isEmpty());
    }

    private Map<ClusterName, Integer> replicas(
            ServiceRef service,
            Map<ServiceRef, Set<ResourceKey>> index,
            Optional<ResourceKey> except) {
        Map<ClusterName, Integer> replicas = new TreeMap<>();
        for (ResourceKey key : index.getOrDefault(service, Set.of())) {
            Known known = placements.get(key);
            if (known != null && !except.equals(Optional.of(key))) {
                known.placement()
                        .spec()
                        .clusters()
                        .forEach(share ->
                                replicas.merge(share.cluster(), share.replicas(), Integer::sum));
            }
        }
        return replicas;
    }

/**
 * Updates the totals with a placement's reserved, observed and nominated resources.
 * @param sign 1 to add them, -1 to subtract them
 */
    private void count(Placement placement, int sign) {
        Map<ClusterName, ResourceVector> observed = new HashMap<>();
        placement
                .status()
                .clusters()
                .forEach(seen -> observed.put(seen.cluster(), seen.observed()));
        for (ClusterReplicas share : placement.spec().clusters()) {
            ResourceVector reserved = placement.spec().request().times(share.replicas());
            ResourceVector used =
                    Optional.ofNullable(observed.remove(share.cluster()))
                            .orElse(ResourceVector.ZERO);
            heldOn(share.cluster())
                    .add(beyond(reserved, used).times(sign), reserved.max(used).times(sign));
        }
        for (ClusterReplicas share : placement.status().nominated()) {
            ResourceVector kept = placement.spec().request().times((long) sign * share.replicas());
            heldOn(share.cluster()).add(kept, kept);
        }
        observed.forEach(
                (cluster, used) -> heldOn(cluster).add(ResourceVector.ZERO, used.times(sign)));
        leaving(placement).forEach((cluster, used) -> heldOn(cluster).leave(used.times(sign)));
    }

    private static Map<ClusterName, ResourceVector> leaving(Placement placement) {
        Map<ClusterName, ResourceVector> leaving = new HashMap<>();
        for (Placement.ClusterStatus seen : placement.status().clusters()) {
            ResourceVector reserved = placement.spec().reservedOn(seen.cluster());
            leaving.put(seen.cluster(), beyond(seen.observed(), reserved));
        }
        return leaving;
    }

    /** Returns the stored reservations that the next decision neither keeps nor sees in use. */
    private static Map<ClusterName, ResourceVector> releasing(Placement stored, Placement next) {
        Map<ClusterName, ResourceVector> counted = leaving(next);
        next.spec()
                .clusters()
                .forEach(share ->
                        counted.merge(
                                share.cluster(),
                                next.spec().request().times(share.replicas()),
                                ResourceVector::plus));
        Map<ClusterName, ResourceVector> releasing = new HashMap<>();
        for (ClusterReplicas share : stored.spec().clusters()) {
            releasing.put(
                    share.cluster(),
                    beyond(
                            stored.spec().request().times(share.replicas()),
                            counted.getOrDefault(share.cluster(), ResourceVector.ZERO)));
        }
        return releasing;
    }

    private void countReleasing(Map<ClusterName, ResourceVector> releasing, int sign) {
        releasing.forEach((cluster, amount) -> {
            ResourceVector signed = amount.times(sign);
            heldOn(cluster).add(signed, signed);
            heldOn(cluster).leave(signed);
        });
    }

    private Held heldOn(ClusterName cluster) {
        return heldOn.computeIfAbsent(cluster, name -> new Held());
    }

    private static ResourceVector beyond(ResourceVector some, ResourceVector others) {
        return some.minus(others).max(ResourceVector.ZERO);
    }
}
