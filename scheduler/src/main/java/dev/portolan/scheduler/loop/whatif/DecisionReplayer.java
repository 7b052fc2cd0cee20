package dev.portolan.scheduler.loop.whatif;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementExplainer;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.Priority;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.InitialPlacementBatch;
import dev.portolan.scheduler.loop.cache.ChangeTracker;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.GangScheduling;
import dev.portolan.scheduler.loop.cache.InFlightPlacements;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache.SelectedWorkload;
import dev.portolan.scheduler.loop.view.SchedulingView;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Replays a past scheduling decision in order to explain it in full. The store's history supplies
 * the state at the decision's base revision, and the other decisions that were in flight at the
 * time. There is no result if the history no longer reaches that revision.
 */
public final class DecisionReplayer implements PlacementExplainer {
    private final PlacementDecider decider;
    private final Supplier<StoreState> stateSupplier;

    public DecisionReplayer(PlacementDecider decider, Supplier<StoreState> stateSupplier) {
        this.decider = decider;
        this.stateSupplier = stateSupplier;
    }

    @Override
    public Optional<Plan> explain(Placement placement) {
        StoreState state = stateSupplier.get();
        Revision baseRevision = placement.spec().basedOn();
        Optional<List<WatchEvent>> laterEvents = state.changesAfter(baseRevision);
        if (laterEvents.isEmpty() || baseRevision.isAfter(state.revision())) {
            return Optional.empty();
        }
        ChangeTracker changes = new ChangeTracker();
        ClusterCache cache = new ClusterCache(changes);
        cache.clear(baseRevision);
        WorkloadCache workloads = new WorkloadCache(cache, changes);
        for (ResourceType type : state.types()) {
            Optional<List<StoredObject>> objects = state.listAt(type, Namespace.NONE, baseRevision);
            if (objects.isEmpty()) {
                return Optional.empty();
            }
            objects.get()
                    .forEach(object -> {
                        cache.put(object);
                        workloads.trackTemplate(object);
                    });
        }
        List<Placement> others = decisionsIn(laterEvents.get(), placement.key());
        GangScheduling gangs = new GangScheduling(cache, workloads);
        List<Placement> batch = batchOf(placement, others, gangs, workloads);
        InFlightPlacements inFlight = new InFlightPlacements(changes);
        others.stream()
                .filter(other ->
                        wasDecidedBefore(other.spec(), batch.getFirst().spec())
                                && !batch.contains(other))
                .forEach(inFlight::put);
        cache.placements().keySet().forEach(workloads::tryLoad);
        inFlight.forEach((key, other) -> workloads.tryLoad(key));
        Map<ResourceKey, SelectedWorkload> selected = selectAll(batch, cache, workloads);
        SelectedWorkload target = selected.get(placement.key());
        if (target == null) {
            return Optional.empty();
        }
        batch.forEach(batchMember ->
                workloads
                        .pluginResponses()
                        .restore(batchMember.key(), batchMember.status().opinions()));
        if (placement.status().refusals().containsKey(PlacementVerdict.NOT_ITS_TURN)) {
            return Optional.empty(); // The store does not have the turns.
        }
        SchedulingView view = new SchedulingView(cache, workloads, inFlight, changes);
        Instant decidedAt = placement.spec().madeAt();
        return !gangs.needsInitialPlacement(placement.key())
                ? Optional.of(view.decide(decider, target.workload(), target.policy(), decidedAt))
                : Optional.ofNullable(
                        new InitialPlacementBatch(
                                        decider, view, inFlight, gangs, selected, decidedAt)
                                .schedule(List.copyOf(selected.keySet()), key -> true)
                                .get(placement.key()));
    }

    /** Returns the other placements whose spec the events created or changed. */
    private static List<Placement> decisionsIn(List<WatchEvent> laterEvents, ResourceKey except) {
        List<Placement> decisions = new ArrayList<>();
        for (WatchEvent event : laterEvents) {
            ResourceKey key = event.object().key();
            if (key.type().equals(ResourceType.PLACEMENTS)
                    && event.type() != WatchEvent.Type.DELETED
                    && !key.equals(except)) {
                Optional<Placement.Spec> before =
                        event.previous()
                                .flatMap(object ->
                                        ObjectFields.tryRead(object.content(), Placement::read))
                                .map(Placement::spec);
                ObjectFields.tryRead(event.object().content(), Placement::read)
                        .filter(other -> !before.equals(Optional.of(other.spec())))
                        .ifPresent(decisions::add);
            }
        }
        return decisions;
    }

    /**
     * Returns the initial placements of equal priority that were scheduled jointly with the given
     * one, in decision order. A workload that was already placed forms a batch of its own.
     */
    private static List<Placement> batchOf(
            Placement placement,
            List<Placement> others,
            GangScheduling gangs,
            WorkloadCache workloads) {
        workloads.tryLoad(placement.key());
        if (!gangs.needsInitialPlacement(placement.key())) {
            return List.of(placement);
        }
        Placement.Spec spec = placement.spec();
        return Stream.concat(
                        Stream.of(placement),
                        others.stream()
                                .filter(other ->
                                        other.spec().basedOn().equals(spec.basedOn())
                                                && other.spec().madeAt().equals(spec.madeAt())
                                                && priority(workloads, other)
                                                        .equals(priority(workloads, placement))
                                                && gangs.needsInitialPlacement(other.key())))
                .sorted(Comparator.comparingInt(other -> other.spec().turn()))
                .toList();
    }

    private static Optional<Priority> priority(WorkloadCache workloads, Placement placement) {
        workloads.tryLoad(placement.key());
        return workloads.get(placement.key()).map(Workload::priority);
    }

    private static Map<ResourceKey, SelectedWorkload> selectAll(
            List<Placement> placements, ClusterCache cache, WorkloadCache workloads) {
        Map<ResourceKey, SelectedWorkload> selected = new LinkedHashMap<>();
        for (Placement placement : placements) {
            ResourceKey key = placement.key();
            workloads.tryLoad(key);
            Optional<StoredObject> template = workloads.template(key);
            var policy = template.map(StoredObject::content).flatMap(cache::policyFor);
            if (template.isPresent() && policy.isPresent()) {
                workloads
                        .get(key)
                        .map(workload ->
                                new SelectedWorkload(template.get(), workload, policy.get()))
                        .ifPresent(candidate -> selected.put(key, candidate));
            }
        }
        return selected;
    }

    /**
     * Orders decisions by the store revision that they read ({@code basedOn}), then by their
     * sequence number within that revision ({@code turn}).
     */
    private static boolean wasDecidedBefore(Placement.Spec spec, Placement.Spec other) {
        return spec.basedOn().equals(other.basedOn())
                ? spec.turn() < other.turn()
                : other.basedOn().isAfter(spec.basedOn());
    }
}
