package dev.portolan.control.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.Workload;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The state that a scheduling decision depends on besides its own workload: member clusters, reservations, quotas, volume claims and affinity. An in-flight placement overrides the stored one. The indexes are refreshed lazily and incrementally, so a decision does not pay for unchanged placements. Not thread-safe.
 */
final class Surroundings {
    private final Mirror mirror;
    private final Workloads workloads;
    private final UnderWay underWay;
    private final Changes changes;
    private Neighbourhood neighbourhood;
    private FleetAssembler fleet;
    private QuotaUse quotas;
    private VolumeClaimIndex claims = new VolumeClaimIndex();

    /**
 * Creates a view of the given caches.
 * @param changes the tracker in which those caches record their changes
 */
    Surroundings(Mirror mirror, Workloads workloads, UnderWay underWay, Changes changes) {
        this.mirror = mirror;
        this.workloads = workloads;
        this.underWay = underWay;
        this.changes = changes;
        this.neighbourhood = workloads.neighbourhood();
        this.fleet = new FleetAssembler(neighbourhood);
        this.quotas = new QuotaUse(mirror);
    }

    /**
 * Runs the scheduling algorithm for one workload, without reserving anything.
 */
    Plan decide(PlacementDecider decider, Workload workload, PlacementPolicy policy, Instant now) {
        return decide(decider, workload, policy, Map.of(), now);
    }

    /**
 * Runs the scheduling algorithm as if preemption had freed some capacity.
 * @param yielded the resources to treat as free, by cluster
 */
    Plan decide(
            PlacementDecider decider,
            Workload workload,
            PlacementPolicy policy,
            Map<ClusterName, ResourceVector> yielded,
            Instant now) {
        follow();
        return decider.decide(
                fleet.viewFor(workload, policy, mirror.revision()),
                new Requests(mirror, quotas, workloads.opinions(), claims)
                        .of(workload, policy, yielded),
                now);
    }

    /**
 * Returns, per cluster, the resources that placements have released but their pods still use. One placement is left out.
 */
    Map<ClusterName, ResourceVector> leavingBut(ResourceKey one) {
        follow();
        return fleet.leavingBut(one);
    }

    /**
 * Returns the view for rebalancing, which includes the backends and callers of all services.
 */
    FleetView view() {
        follow();
        return fleet.view(mirror.revision());
    }

    PlacementRequest requestFor(Workload workload, PlacementPolicy policy) {
        follow();
        return new Requests(mirror, quotas, workloads.opinions(), claims)
                .of(workload, policy, Map.of());
    }

    /**
 * Returns true if a workload has no affinity terms, and no anti-affinity relates it to a placed workload.
 */
    boolean isAlone(Workload workload, PlacementPolicy policy) {
        follow();
        return neighbourhood.of(workload, policy).isEmpty()
                && policy.spec().workloadAffinity().terms().findAny().isEmpty();
    }

    /**
 * Returns true if all services that a workload calls, and all its required affinity targets, are placed.
 */
    boolean hasCompanyOf(Workload workload, PlacementPolicy policy) {
        follow();
        return fleet.hasCompanyOf(workload, policy);
    }

    /**
 * Returns true if more than half of a cluster's CPU or memory is in use or reserved.
 */
    boolean isCrowded(ClusterName cluster) {
        follow();
        MemberCluster member = mirror.members().get(cluster);
        return member != null && Together.isCrowded(member, fleet.claimOf(cluster));
    }

    Neighbourhood neighbourhood() {
        follow();
        return neighbourhood;
    }

    private void follow() {
        try {
            followChanges();
        } catch (RuntimeException e) {
            // The indexes may be partly updated. Force a rebuild, because the loop continues with
            // other workloads.
            changes.everything();
            throw e;
        }
    }

    private void followChanges() {
        if (changes.isEverything()) {
            startOver();
            return;
        }
        if (changes.hasMembers()) {
            fleet.members(mirror.members().values());
        }
        if (changes.hasServices()) {
            fleet.services(mirror.services());
        }
        changes.followed().forEach(this::follow);
    }

    private void startOver() {
        neighbourhood = workloads.neighbourhood();
        fleet = new FleetAssembler(neighbourhood);
        quotas = new QuotaUse(mirror);
        claims = new VolumeClaimIndex();
        fleet.members(mirror.members().values());
        fleet.services(mirror.services());
        var _ = changes.followed();
        mirror.placements().keySet().forEach(this::follow);
        underWay.forEach((key, placement) -> follow(key));
    }

    private void follow(ResourceKey key) {
        Optional<Placement> inForce = underWay.get(key).or(() -> mirror.placement(key));
        fleet.remove(key);
        claims.remove(key);
        inForce.ifPresent(claims::add);
        inForce.ifPresentOrElse(
                placement -> {
                    fleet.put(
                            placement,
                            underWay.contains(key) ? mirror.placement(key) : Optional.empty(),
                            workloads.known(key));
                    quotas.put(placement);
                },
                () -> quotas.remove(key));
    }
}
