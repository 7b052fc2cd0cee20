package dev.portolan.control.placement;

import dev.portolan.control.placement.Workloads.Selected;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.Workload;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Schedules a batch of workloads one by one, so that each decision sees the reservations of the earlier ones. A workload whose decision throws is skipped and reported, and does not affect the rest. Not thread-safe.
 */
final class Decisions {
    private final PlacementDecider decider;
    private final Sets sets;
    private final UnderWay underWay;
    private final Surroundings surroundings;
    private final Commits commits;
    private final Doubts doubts;
    private final SetAsideReports setAside;
    private final Waiting waiting = new Waiting();

    /**
 * Grace periods of preemptors whose nominated capacity does not currently appear in the members' reports.
 */
    private final Waiting promised = new Waiting();

    Decisions(
            PlacementDecider decider,
            Mirror mirror,
            Workloads workloads,
            UnderWay underWay,
            Surroundings surroundings,
            Doubts doubts,
            SetAsideReports setAside) {
        this.setAside = setAside;
        this.decider = decider;
        this.sets = new Sets(mirror, workloads);
        this.underWay = underWay;
        this.surroundings = surroundings;
        this.commits = new Commits(decider, mirror, workloads, underWay, surroundings, promised);
        this.doubts = doubts;
    }

    void clear() {
        waiting.clear();
        promised.clear();
    }

    void forget(ResourceKey placement) {
        waiting.remove(placement);
        promised.remove(placement);
        doubts.forget(placement);
    }

    /**
 * Returns the placements whose wait for dependencies or for nominated capacity has just expired.
 */
    List<ResourceKey> overdue(Instant now) {
        return Stream.of(waiting, promised).flatMap(all -> all.overdue(now).stream()).toList();
    }

    /**
 * Returns the new placements that wait for a called service or a required affinity target to be placed.
 */
    List<ResourceKey> waiting() {
        return waiting.keys();
    }

    Optional<Instant> next() {
        return Stream.of(waiting, promised)
                .flatMap(all -> all.next().stream())
                .min(Instant::compareTo);
    }

    /**
 * Returns the unplaced gang members that must join the batch, except for those in flight.
 */
    List<ResourceKey> mates(Map<ResourceKey, Selected> selected) {
        return sets.mates(selected).stream().filter(key -> !underWay.contains(key)).toList();
    }

    /** Stops a workload that has lost its policy; see {@link Commits#stop}. */
    Optional<Effect.Commit> stop(ResourceKey placement, Term leader, Instant now) {
        return commits.stop(placement, leader, now);
    }

    /** See {@link Commits#evictFromDrained}. */
    Optional<Effect.Commit> evictFromDrained(ResourceKey placement, Term leader, Instant now) {
        return commits.evictFromDrained(placement, leader, now);
    }

    /** Returns the plan for a workload as a dry run, without changing any state. */
    Plan preview(Workload workload, PlacementPolicy policy, Instant now) {
        return surroundings.decide(decider, workload, policy, now);
    }

    /**
 * Schedules a batch and returns a commit for each placement that changes. Those placements are then in flight. Higher priorities go first; within a priority, existing placements go before new ones.
 */
    List<Effect.Commit> decide(Map<ResourceKey, Selected> selected, Term leader, Instant now) {
        TreeMap<Integer, Map<ResourceKey, Selected>> byPriority =
                new TreeMap<>(Comparator.reverseOrder());
        selected.forEach((key, one) ->
                byPriority
                        .computeIfAbsent(
                                sets.priority(key, one, selected), value -> new HashMap<>())
                        .put(key, one));
        List<Effect.Commit> made = new ArrayList<>();
        byPriority.values().forEach(equals -> made.addAll(decideOrSetAside(equals, leader, now)));
        return made;
    }

    /** If a batch fails, undoes it and decides each gang or workload alone to find the cause. */
    private List<Effect.Commit> decideOrSetAside(
            Map<ResourceKey, Selected> batch, Term leader, Instant now) {
        Set<ResourceKey> inFlight = new HashSet<>(underWay.keys());
        List<Effect.Commit> made = new ArrayList<>();
        try {
            decideEquals(batch, leader, now, made);
            batch.keySet().forEach(setAside::forget);
        } catch (RuntimeException e) {
            made.clear();
            underWay.keys().stream()
                    .filter(key -> !inFlight.contains(key))
                    .toList()
                    .forEach(underWay::remove);
            Collection<Map<ResourceKey, Selected>> gangs = gangs(batch);
            if (gangs.size() > 1) {
                gangs.forEach(gang -> made.addAll(decideOrSetAside(gang, leader, now)));
            } else {
                batch.forEach((key, one) -> {
                    forget(key);
                    setAside.add(key, one.template(), e, now);
                });
            }
        }
        return made;
    }

    private static Collection<Map<ResourceKey, Selected>> gangs(Map<ResourceKey, Selected> batch) {
        Map<Object, Map<ResourceKey, Selected>> gangs = new LinkedHashMap<>();
        new TreeMap<>(batch)
                .forEach((key, one) ->
                        gangs.computeIfAbsent(
                                        Sets.nameOf(one.workload())
                                                .map(Object.class::cast)
                                                .orElse(key),
                                        _ -> new TreeMap<>())
                                .put(key, one));
        return gangs.values();
    }

    private void decideEquals(
            Map<ResourceKey, Selected> selected,
            Term leader,
            Instant now,
            List<Effect.Commit> made) {
        List<ResourceKey> order = order(selected);
        for (ResourceKey key : order) {
            Selected one = known(selected, key);
            // A workload that was just preempted is in flight, and is rescheduled after that
            // commit.
            if (!sets.isOpen(key) && !underWay.contains(key)) {
                waiting.remove(key);
                Plan plan = surroundings.decide(decider, one.workload(), one.policy(), now);
                doubts.decided(key, plan);
                made.addAll(commits.of(key, one, plan, leader, now));
            }
        }
        new FirstPlacements(decider, surroundings, underWay, sets, selected, now)
                .decide(
                        order.stream().filter(sets::isOpen).toList(),
                        key -> !waits(key, known(selected, key), now))
                .forEach((key, plan) -> {
                    doubts.decided(key, plan);
                    made.addAll(commits.of(key, known(selected, key), plan, leader, now));
                });
    }

    private static Selected known(Map<ResourceKey, Selected> selected, ResourceKey key) {
        return Objects.requireNonNull(selected.get(key), key::toString);
    }

    /**
 * Orders a batch. Workloads with required affinity come last, so that their targets are already placed.
 */
    private static List<ResourceKey> order(Map<ResourceKey, Selected> selected) {
        Map<ResourceKey, Workload> batch = new HashMap<>();
        selected.forEach((key, one) -> batch.put(key, one.workload()));
        Predicate<ResourceKey> follows =
                key ->
                        Optional.ofNullable(selected.get(key))
                                .map(one -> one.policy().spec().workloadAffinity().required())
                                .filter(required -> !required.isEmpty())
                                .isPresent();
        return PlacementOrder.of(batch).stream()
                .sorted(Comparator.comparing(follows::test))
                .toList();
    }

    /**
 * Returns true if a new workload should wait briefly for the services that it calls and for its affinity targets, so that it starts near them.
 */
    private boolean waits(ResourceKey key, Selected one, Instant now) {
        if (!surroundings.hasCompanyOf(one.workload(), one.policy())) {
            return waiting.waits(key, now);
        }
        waiting.remove(key);
        return false;
    }
}
