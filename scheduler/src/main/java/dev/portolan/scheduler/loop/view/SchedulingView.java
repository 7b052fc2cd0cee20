package dev.portolan.scheduler.loop.view;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.batch.BatchOptimizer;
import dev.portolan.scheduler.loop.cache.ChangeTracker;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.InFlightPlacements;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.policy.WorkloadAffinityIndex;
import dev.portolan.scheduler.loop.volume.VolumeClaimIndex;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The state that a scheduling decision depends on besides its own workload: member clusters,
 * reservations, quotas, volume claims and affinity. An in-flight placement overrides the stored
 * one. The indexes are refreshed lazily and incrementally, so a decision does not pay for unchanged
 * placements. Not thread-safe.
 */
public final class SchedulingView {
    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private final InFlightPlacements inFlight;
    private final ChangeTracker changes;
    private final WaitingLine line;

    /** The runs that have outlasted a turn. No further turn counts on their end. */
    private final SetMultimap<ClusterName, ResourceKey> endlessRuns = HashMultimap.create();

    private WorkloadAffinityIndex affinityIndex;
    private FleetViewBuilder fleet;
    private QuotaUsageTracker quotas;
    private VolumeClaimIndex claims = new VolumeClaimIndex();
    private Optional<OverriddenWorkload> lastOverridden = Optional.empty();

    /**
     * Creates a view of the given caches.
     *
     * @param changes the tracker in which those caches record their changes
     */
    public SchedulingView(
            ClusterCache cache,
            WorkloadCache workloads,
            InFlightPlacements inFlight,
            ChangeTracker changes) {
        this.cache = cache;
        this.workloads = workloads;
        this.inFlight = inFlight;
        this.changes = changes;
        this.affinityIndex = workloads.newAffinityIndex();
        this.fleet = new FleetViewBuilder(affinityIndex);
        this.quotas = new QuotaUsageTracker(cache);
        this.line = new WaitingLine(cache, workloads, this::dominantShare);
    }

    public WaitingLine line() {
        return line;
    }

    private double dominantShare(Namespace namespace) {
        refresh();
        return fleet.dominantShare(namespace);
    }

    /**
     * Gives a Job that fits nowhere the turn in a member where it fits once the present runs have
     * ended. Returns the time at which the turn lapses; empty if there is no such member.
     *
     * @param former the member of its last turn, whose progress is not to be wasted
     */
    public Optional<Instant> takeTurn(
            PlacementDecider decider,
            WorkloadCache.SelectedWorkload job,
            Optional<ClusterName> former,
            Instant now) {
        List<ClusterName> open = line.openTo(job.workload(), now);
        refresh();
        former.filter(member -> !open.contains(member))
                .ifPresent(member -> endlessRuns.replaceValues(member, fleet.runsIn(member)));
        PlacementDecider anew =
                (view, request, time) ->
                        decider.decide(view, request.withCurrent(Optional.empty()), time);
        return Stream.of(former.filter(open::contains).stream().toList(), open)
                .filter(members -> !members.isEmpty())
                .map(members ->
                        decide(
                                anew,
                                job.workload(),
                                job.policy(),
                                Maps.toMap(
                                        members,
                                        member ->
                                                fleet.heldByRuns(member, endlessRuns.get(member))),
                                now))
                .filter(plan -> plan.unplaced() == 0)
                .flatMap(plan -> plan.clusters().stream())
                .map(ClusterReplicas::cluster)
                .filter(open::contains)
                .findFirst()
                .map(member -> line.assign(member, job.workload()));
    }

    /**
     * Returns true if a workload backs an exported Service, and runs only where no other member can
     * call it.
     */
    public boolean isUncallable(Workload workload) {
        refresh();
        Set<ClusterName> uncallable = requestFactory().uncallableFor(workload);
        ResourceKey key = Placement.key(workload.ref());
        return !uncallable.isEmpty()
                && inFlight.get(key)
                        .or(() -> cache.placement(key))
                        .map(Placement::members)
                        .filter(members -> !members.isEmpty() && uncallable.containsAll(members))
                        .isPresent();
    }

    /** Runs the scheduling algorithm for one workload, without reserving anything. */
    public Plan decide(
            PlacementDecider decider, Workload workload, PlacementPolicy policy, Instant now) {
        return decide(decider, workload, policy, Map.of(), now);
    }

    /**
     * Runs the scheduling algorithm as if preemption had freed some capacity.
     *
     * @param freedCapacity the resources to treat as free, by cluster
     */
    public Plan decide(
            PlacementDecider decider,
            Workload workload,
            PlacementPolicy policy,
            Map<ClusterName, ResourceVector> freedCapacity,
            Instant now) {
        return decide(
                decider,
                overridden(storedTemplate(workload), workload, policy),
                workload,
                policy,
                freedCapacity,
                now);
    }

    /** Runs the scheduling algorithm for a manifest that need not be stored. */
    public Plan preview(
            PlacementDecider decider, Document manifest, PlacementPolicy policy, Instant now) {
        Workload workload = cache.workloadReader().read(manifest);
        Plan plan =
                decide(
                        decider,
                        overridden(() -> Optional.of(manifest), workload, policy),
                        workload,
                        policy,
                        Map.of(),
                        now);
        return plan.unplaced() > 0 && line.waitsForRoom(Placement.key(workload.ref()))
                ? plan.withReason(line.describe(workload) + "; " + plan.reason())
                : plan;
    }

    private Plan decide(
            PlacementDecider decider,
            Optional<OverriddenWorkload> overridden,
            Workload workload,
            PlacementPolicy policy,
            Map<ClusterName, ResourceVector> freedCapacity,
            Instant now) {
        refresh();
        Function<Workload, Plan> decision =
                counted -> {
                    PlacementRequest request =
                            requestFactory().create(counted, policy, freedCapacity);
                    return decider.decide(
                            viewFor(workload, policy, request.current()), request, now);
                };
        return overridden.isEmpty()
                ? decision.apply(workload)
                : overridden.get().decide(cache.placement(Placement.key(workload.ref())), decision);
    }

    /**
     * Returns the view in which a decision's starting point holds its capacity. The scheduler takes
     * that off the totals, but they lack the replicas that are yet to be adopted.
     */
    private FleetView viewFor(
            Workload workload, PlacementPolicy policy, Optional<Placement> start) {
        ResourceKey key = Placement.key(workload.ref());
        if (start.isEmpty() || start.equals(cache.placement(key))) {
            return fleet.viewFor(workload, policy, cache.revision());
        }
        fleet.remove(key);
        try {
            fleet.put(
                    start.get(),
                    Optional.empty(),
                    Optional.of(workload),
                    workloads.mayBePatched(key));
        } catch (RuntimeException e) {
            changes.invalidateAll(); // The totals may be partly updated.
            throw e;
        }
        FleetView view = fleet.viewFor(workload, policy, cache.revision());
        reindex(key);
        return view;
    }

    /** Returns empty unless the workload has pods and overrides select it. */
    private Optional<OverriddenWorkload> overridden(
            Supplier<Optional<Document>> templates, Workload workload, PlacementPolicy policy) {
        OverridePolicies policies = cache.overridePolicies(workload.ref().namespace());
        if (policies.isEmpty() || workload.request().pods() == 0) {
            return Optional.empty();
        }
        refresh();
        Document template = templates.get().orElse(null);
        List<MemberCluster> members = fleet.members();
        Overrides overrides = template == null ? Overrides.NONE : policies.rulesFor(template);
        if (template == null || !overrides.hasRules()) {
            lastOverridden = Optional.empty();
        } else if (lastOverridden.isEmpty()
                || !lastOverridden.get().isFor(template, workload, policy, overrides, members)) {
            lastOverridden =
                    Optional.of(
                            new OverriddenWorkload(
                                    cache.workloadReader(),
                                    template,
                                    workload,
                                    policy,
                                    overrides,
                                    members));
        }
        return lastOverridden;
    }

    private Supplier<Optional<Document>> storedTemplate(Workload workload) {
        return () -> workloads.template(Placement.key(workload.ref())).map(StoredObject::content);
    }

    private PlacementRequestFactory requestFactory() {
        return new PlacementRequestFactory(cache, fleet, quotas, workloads, claims, line);
    }

    /**
     * Returns, per cluster, the resources that placements have released but their pods still use.
     * One placement is left out.
     */
    public Map<ClusterName, ResourceVector> terminatingExcept(ResourceKey excluded) {
        refresh();
        return fleet.terminatingExcept(excluded);
    }

    /** Like {@link #terminatingExcept}, for the placements that match. */
    public Map<ClusterName, ResourceVector> terminating(Predicate<Placement> filter) {
        refresh();
        return fleet.terminating(filter);
    }

    /**
     * Returns the placements with pods of a lower priority outside the excluded clusters, by lowest
     * priority and then largest pods. The result is lazy, and valid until the next change.
     */
    public Iterable<ResourceKey> placementsBelow(int priority, Set<ClusterName> excluded) {
        refresh();
        return () -> fleet.placementsBelow(priority, excluded).iterator();
    }

    /** Returns the placements that may want to follow a workload that moves. */
    public Set<ResourceKey> servicePeersOf(Workload workload) {
        refresh();
        return fleet.servicePeersOf(workload);
    }

    /**
     * Returns the view for rebalancing, which includes the backends and callers of all services.
     */
    public FleetView fleetView() {
        refresh();
        return fleet.view(cache.revision());
    }

    public PlacementRequest requestFor(Workload workload, PlacementPolicy policy) {
        refresh();
        return requestFactory()
                .create(
                        overridden(storedTemplate(workload), workload, policy)
                                .map(OverriddenWorkload::evaluate)
                                .orElse(workload),
                        policy,
                        Map.of());
    }

    /**
     * Returns true if a workload has no affinity terms, and no anti-affinity relates it to a placed
     * workload.
     */
    public boolean hasNoAffinityRelations(Workload workload, PlacementPolicy policy) {
        refresh();
        return affinityIndex.relatedWorkloads(workload, policy).isEmpty()
                && policy.spec().workloadAffinity().terms().findAny().isEmpty();
    }

    /**
     * Returns true if all services that a workload calls, and all its required affinity targets,
     * are placed.
     */
    public boolean areDependenciesPlaced(Workload workload, PlacementPolicy policy) {
        refresh();
        return fleet.areDependenciesPlaced(workload, policy);
    }

    /** Returns true if more than half of a cluster's CPU or memory is in use or reserved. */
    public boolean isCrowded(ClusterName cluster) {
        refresh();
        MemberCluster member = cache.members().get(cluster);
        return member != null && BatchOptimizer.isCrowded(member, fleet.reservedOn(cluster));
    }

    public WorkloadAffinityIndex affinityIndex() {
        refresh();
        return affinityIndex;
    }

    private void refresh() {
        try {
            applyChanges();
        } catch (RuntimeException e) {
            // The indexes may be partly updated. Force a rebuild, because the loop continues with
            // other workloads.
            changes.invalidateAll();
            throw e;
        }
    }

    private void applyChanges() {
        if (changes.needsRebuild()) {
            rebuild();
            return;
        }
        if (changes.hasMemberChanges()) {
            fleet.setMembers(cache.members().values());
        }
        if (changes.hasServiceChanges()) {
            fleet.setServices(cache.services());
        }
        List<Namespace> namespaces = changes.changedNamespaces();
        changes.drain().forEach(this::reindex);
        if (!namespaces.isEmpty()) {
            reindexNamespaces(namespaces);
        }
    }

    /** Applies changed quotas and affinity terms without visiting other tenants' placements. */
    private void reindexNamespaces(List<Namespace> namespaces) {
        List<ResourceKey> keys = new ArrayList<>(inFlight.keys());
        namespaces.forEach(
                namespace -> keys.addAll(cache.keys(ResourceType.PLACEMENTS, namespace)));
        keys.forEach(fleet::remove);
        keys.forEach(quotas::remove);
        affinityIndex.setPolicies(cache.policies().values());
        namespaces.forEach(namespace -> quotas.setQuotas(namespace, cache.quotasOf(namespace)));
        if (affinityIndex.needsRebuild()) {
            rebuild();
        } else {
            keys.forEach(this::reindex);
        }
    }

    private void rebuild() {
        affinityIndex = workloads.newAffinityIndex();
        fleet = new FleetViewBuilder(affinityIndex);
        quotas = new QuotaUsageTracker(cache);
        claims = new VolumeClaimIndex();
        fleet.setMembers(cache.members().values());
        fleet.setServices(cache.services());
        var _ = changes.drain();
        cache.placements().keySet().forEach(this::reindex);
        inFlight.forEach((key, placement) -> reindex(key));
    }

    private void reindex(ResourceKey key) {
        Optional<Placement> effective = inFlight.get(key).or(() -> cache.placement(key));
        fleet.remove(key);
        claims.remove(key);
        effective.ifPresent(claims::add);
        effective.ifPresentOrElse(
                placement -> {
                    fleet.put(
                            placement,
                            inFlight.contains(key) ? cache.placement(key) : Optional.empty(),
                            workloads.get(key),
                            workloads.mayBePatched(key));
                    quotas.put(placement);
                },
                () -> quotas.remove(key));
    }
}
