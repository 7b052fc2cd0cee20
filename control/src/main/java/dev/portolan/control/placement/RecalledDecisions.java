package dev.portolan.control.placement;

import dev.portolan.control.placement.Workloads.Selected;
import dev.portolan.control.state.FederationState;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementReview;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.Priority;
import dev.portolan.model.workload.Workload;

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
 * Replays a past scheduling decision in order to explain it in full. The store's history supplies the state at the decision's base revision, and the other decisions that were in flight at the time. There is no result if the history no longer reaches that revision.
 */
public final class RecalledDecisions implements PlacementReview {
    private final PlacementDecider decider;
    private final Supplier<FederationState> states;

    public RecalledDecisions(PlacementDecider decider, Supplier<FederationState> states) {
        this.decider = decider;
        this.states = states;
    }

    @Override
    public Optional<Plan> review(Placement placement) {
        FederationState state = states.get();
        Revision then = placement.spec().basedOn();
        Optional<List<WatchEvent>> since = state.changesAfter(then);
        if (since.isEmpty() || then.isAfter(state.revision())) {
            return Optional.empty();
        }
        Changes changes = new Changes();
        Mirror mirror = new Mirror(changes);
        mirror.clear(then);
        Workloads workloads = new Workloads(mirror, changes);
        for (ResourceType type : state.types()) {
            Optional<List<StoredObject>> objects = state.listAt(type, Namespace.NONE, then);
            if (objects.isEmpty()) {
                return Optional.empty();
            }
            objects.get()
                    .forEach(object -> {
                        mirror.put(object);
                        workloads.note(object);
                    });
        }
        List<Placement> others = decided(since.get(), placement.key());
        Sets sets = new Sets(mirror, workloads);
        List<Placement> together = together(placement, others, sets, workloads);
        UnderWay underWay = new UnderWay(changes);
        others.stream()
                .filter(other ->
                        isBefore(other.spec(), together.getFirst().spec())
                                && !together.contains(other))
                .forEach(underWay::put);
        mirror.placements().keySet().forEach(workloads::readIfPossible);
        underWay.forEach((key, other) -> workloads.readIfPossible(key));
        Map<ResourceKey, Selected> selected = selected(together, mirror, workloads);
        Selected asked = selected.get(placement.key());
        if (asked == null) {
            return Optional.empty();
        }
        together.forEach(one -> workloads.opinions().recall(one.key(), one.status().opinions()));
        Surroundings surroundings = new Surroundings(mirror, workloads, underWay, changes);
        Instant at = placement.spec().madeAt();
        return !sets.isOpen(placement.key())
                ? Optional.of(surroundings.decide(decider, asked.workload(), asked.policy(), at))
                : Optional.ofNullable(
                        new FirstPlacements(decider, surroundings, underWay, sets, selected, at)
                                .decide(List.copyOf(selected.keySet()), key -> true)
                                .get(placement.key()));
    }

    /**
 * Returns the other placements whose spec the events created or changed.
 */
    private static List<Placement> decided(List<WatchEvent> since, ResourceKey except) {
        List<Placement> decided = new ArrayList<>();
        for (WatchEvent event : since) {
            ResourceKey key = event.object().key();
            if (key.type().equals(ResourceType.PLACEMENTS)
                    && event.type() != WatchEvent.Type.DELETED
                    && !key.equals(except)) {
                Placement other = Placement.read(event.object().content());
                boolean isNew =
                        event.previous()
                                .map(before ->
                                        !Placement.read(before.content())
                                                .spec()
                                                .equals(other.spec()))
                                .orElse(true);
                if (isNew) {
                    decided.add(other);
                }
            }
        }
        return decided;
    }

    /**
 * Returns the initial placements of equal priority that were scheduled jointly with the given one, in decision order. A workload that was already placed forms a batch of its own.
 */
    private static List<Placement> together(
            Placement placement, List<Placement> others, Sets sets, Workloads workloads) {
        workloads.readIfPossible(placement.key());
        if (!sets.isOpen(placement.key())) {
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
                                                && sets.isOpen(other.key())))
                .sorted(Comparator.comparingInt(other -> other.spec().turn()))
                .toList();
    }

    private static Optional<Priority> priority(Workloads workloads, Placement placement) {
        workloads.readIfPossible(placement.key());
        return workloads.known(placement.key()).map(Workload::priority);
    }

    private static Map<ResourceKey, Selected> selected(
            List<Placement> placements, Mirror mirror, Workloads workloads) {
        PolicyMatcher matcher = new PolicyMatcher(mirror.policies().values());
        Map<ResourceKey, Selected> selected = new LinkedHashMap<>();
        for (Placement placement : placements) {
            ResourceKey key = placement.key();
            workloads.readIfPossible(key);
            workloads
                    .template(key)
                    .ifPresent(template ->
                            matcher.match(template.content())
                                    .flatMap(policy ->
                                            workloads
                                                    .known(key)
                                                    .map(known ->
                                                            new Selected(template, known, policy)))
                                    .ifPresent(one -> selected.put(key, one)));
        }
        return selected;
    }

    private static boolean isBefore(Placement.Spec one, Placement.Spec other) {
        return one.basedOn().equals(other.basedOn())
                ? one.turn() < other.turn()
                : other.basedOn().isAfter(one.basedOn());
    }
}
