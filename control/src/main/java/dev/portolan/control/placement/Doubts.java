package dev.portolan.control.placement;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.Occasions;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.WorkloadRef;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The queue of placements that must be scheduled again because one of their inputs changed. Like a Kubernetes controller's event handlers, it maps each watch event to the affected keys. Not thread-safe.
 */
final class Doubts {
    /**
 * Beyond this number, all placements are queued instead. Bounds memory on a follower node, which never polls.
 */
    private static final int MOST_MOVES = 10_000;

    private final Mirror mirror;
    private final Workloads workloads;
    private final UnderWay underWay;
    private final Surroundings surroundings;
    private final Triggers triggers = new Triggers();
    private final Cramped cramped = new Cramped();
    private final FairWorkQueue doubtful = new FairWorkQueue();
    private final Set<Moved> moved = new LinkedHashSet<>();

    /**
 * True if capacity may have become available since the last poll.
 */
    private boolean room;

    /**
 * A change of a workload's clusters or labels, which may affect workloads that have affinity or anti-affinity to it.
 * @param labels the workload's labels, or empty if they are no longer known
 */
    private record Moved(ResourceKey placement, Optional<Map<String, String>> labels) {}

    Doubts(Mirror mirror, Workloads workloads, UnderWay underWay, Surroundings surroundings) {
        this.mirror = mirror;
        this.workloads = workloads;
        this.underWay = underWay;
        this.surroundings = surroundings;
    }

    /**
 * Discards all state and queues every placement. Called after the store is listed.
 */
    void startOver() {
        triggers.clear();
        cramped.clear();
        doubtful.clear();
        mirror.members().values().forEach(triggers::know);
        everything();
    }

    /**
 * Queues the placements that a change affects, and returns the scope of the change.
 * @param event a change that the {@link Mirror} has already applied
 */
    Triggers.Reach take(WatchEvent event) {
        ResourceKey key = event.object().key();
        allIn(mirror.permissions().invalidate(key));
        Triggers.Reach reach = triggers.of(event, mirror);
        switch (reach) {
            case NOTHING -> {}
            case OBJECT -> {
                doubtful.add(Workloads.placementOf(event.object()));
                noteLabels(event);
            }
            case DEPENDENTS -> {
                doubtful.add(Workloads.placementOf(event.object()));
                doubtful.addAll(workloads.dependentOn(event.object()));
            }
            case PLACEMENT -> {
                if (!underWay.isIn(key, mirror.placement(key))) {
                    doubtful.add(key);
                }
                if (Triggers.differs(event, "spec", "clusters")) {
                    note(new Moved(key, workloads.labels(key)));
                }
                room |= Triggers.givesRoom(event);
            }
            case APPLICATION -> protectedBy(key).ifPresentOrElse(doubtful::add, this::everything);
            case UNPLACED -> room = true;
            case JOINED -> everythingBut(occasions -> !occasions.whenClusterJoins());
            case CHANGED -> everythingBut(occasions -> !occasions.whenClusterChanges());
            case NAMESPACE -> doubtful.addAll(workloads.placementsIn(key.namespace()));
            case EVERYTHING -> everything();
        }
        return reach;
    }

    /**
 * Tracks both the old and the new labels, because affinity terms may match either.
 */
    private void noteLabels(WatchEvent event) {
        event.previous()
                .filter(before ->
                        !before.content().labels().equals(event.object().content().labels()))
                .ifPresent(before ->
                        Stream.of(before, event.object())
                                .map(object -> Optional.of(object.content().labels()))
                                .map(labels ->
                                        new Moved(Workloads.placementOf(event.object()), labels))
                                .forEach(this::note));
    }

    private void note(Moved one) {
        moved.add(one);
        if (moved.size() > MOST_MOVES) {
            everything();
        }
    }

    private void neighboursOfMoved() {
        if (!moved.isEmpty()) {
            Neighbourhood neighbourhood = surroundings.neighbourhood();
            moved.forEach(one ->
                    doubtful.addAll(neighbourhood.concernedBy(one.placement(), one.labels())));
        }
        moved.clear();
    }

    /**
 * Queues every placement, except fully placed ones whose policy opts out through {@code spec.decideAgain}.
 */
    private void everythingBut(Predicate<Occasions> isSettled) {
        Set<String> settled =
                mirror.policies().values().stream()
                        .filter(policy -> isSettled.test(policy.spec().decideAgain()))
                        .map(PlacementPolicy::display)
                        .collect(Collectors.toSet());
        everything();
        if (!settled.isEmpty()) {
            doubtful.removeIf(key ->
                    mirror.placement(key)
                            .filter(placement ->
                                    placement.status().unplaced() == 0
                                            && settled.contains(placement.spec().policy()))
                            .isPresent());
        }
    }

    /**
 * Queues the objects in the given namespaces, and all cluster-scoped objects, which include the Namespaces themselves.
 */
    private void allIn(Set<Namespace> namespaces) {
        if (!namespaces.isEmpty()) {
            workloads.placements().stream()
                    .filter(key -> key.namespace().isNone() || namespaces.contains(key.namespace()))
                    .forEach(doubtful::add);
        }
    }

    void everything() {
        moved.clear();
        doubtful.addAll(workloads.placements());
        doubtful.addAll(mirror.placements().keySet());
    }

    void addAll(Collection<ResourceKey> placements) {
        doubtful.addAll(placements);
    }

    /**
 * Makes the next poll queue all placements that are short of capacity.
 */
    void unplaced() {
        room = true;
    }

    /**
 * Removes and returns up to {@code limit} placements that are not in flight.
 */
    List<ResourceKey> next(int limit) {
        neighboursOfMoved();
        whereThereIsRoom();
        return doubtful.take(
                Math.max(0, limit), underWay.keys(), new DecisionCost(mirror, workloads)::of);
    }

/**
 * Returns true if a queued placement can be polled now.
 */
    boolean hasReady() {
        return doubtful.hasReady(underWay.keys());
    }

    void remove(ResourceKey placement) {
        doubtful.remove(placement);
    }

    /**
 * Records whether the latest plan for a placement, committed or not, was limited by capacity.
 */
    void decided(ResourceKey placement, Plan plan) {
        cramped.note(placement, plan);
    }

    /**
 * Stops retrying a dropped placement when capacity is freed.
 */
    void forget(ResourceKey placement) {
        cramped.remove(placement);
    }

    private void whereThereIsRoom() {
        if (room) {
            room = false;
            doubtful.addAll(mirror.unplaced());
            underWay.forEach((key, placement) -> {
                if (placement.status().unplaced() > 0) {
                    doubtful.add(key);
                }
            });
            doubtful.addAll(cramped.placements());
        }
    }

    private Optional<ResourceKey> protectedBy(ResourceKey application) {
        return mirror.application(application)
                .map(known -> known.spec().workload())
                .map(target ->
                        Placement.key(
                                new WorkloadRef(
                                        target.apiVersion(),
                                        target.kind(),
                                        application.namespace(),
                                        target.name())));
    }
}
