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
 * Assembles the fleet as a decider sees it, from the members' reports and the placements, those
 * under way included. Mutable and for one thread: each decision that is added is seen by the next.
 */
final class FleetAssembler {
    /** The same list in every view until a member reports, which deciders are faster with. */
    private List<MemberCluster> members = List.of();

    /** What is held on each member, in their order. */
    private List<Held> held = List.of();

    private final Map<ClusterName, Held> heldOn = new HashMap<>();
    private final Map<ResourceKey, Known> placements = new HashMap<>();
    private final Map<ServiceRef, Set<ResourceKey>> serving = new HashMap<>();
    private final Map<ServiceRef, Set<ResourceKey>> calling = new HashMap<>();
    private final Map<ServiceRef, Map<ClusterName, Integer>> unplacedServices = new TreeMap<>();
    private final Neighbourhood neighbourhood;

    /** What placements claim of a cluster, be it a member or not. */
    private static final class Held {
        private Claim claim = Claim.NONE;

        /** In use beyond what is reserved: by pods that are about to end. */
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
     * @param neighbourhood an empty one
     */
    FleetAssembler(Neighbourhood neighbourhood) {
        this.neighbourhood = neighbourhood;
    }

    /** The newest reports of all members, in place of those before. */
    void members(Collection<MemberCluster> reports) {
        members =
                List.copyOf(
                        reports.stream()
                                .sorted(Comparator.comparing(MemberCluster::name))
                                .toList());
        held = members.stream().map(member -> heldOn(member.name())).toList();
    }

    /** Everything that members serve by themselves, in place of what was before. */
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
     * Adds a placement that is not there.
     *
     * @param replaced the stored placement, if {@code placement} is still in flight. Its
     *     reservations stay claimed: the commit may be refused, and the state machine checks only a
     *     cluster's totals, so it would not notice a node that is sold twice.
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

    /** Takes a placement out, if it is there. */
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

    /** The fleet for a decision on one workload. */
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

    /** The fleet for decisions on all workloads together. */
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

    /** What placements claim of a cluster. */
    Claim claimOf(ClusterName cluster) {
        return heldOn(cluster).claim();
    }

    /** What pods still use, by cluster, that their placements, but for one, have given up there. */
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

    /** Whether everything runs somewhere that a workload calls or must be with. */
    boolean hasCompanyOf(Workload workload, PlacementPolicy policy) {
        return workload.calls().stream().allMatch(this::runs)
                && !neighbourhood.isMissed(workload, policy);
    }

    /** Whether any placement, or any member by itself, has replicas of a service. */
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
