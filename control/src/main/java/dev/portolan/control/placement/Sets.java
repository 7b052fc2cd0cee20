package dev.portolan.control.placement;

import dev.portolan.control.placement.Workloads.Selected;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadSet;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules of gang scheduling: workloads in one namespace that share the {@code portolan.dev/set} annotation are placed all together or not at all.
 */
record Sets(Mirror mirror, Workloads workloads) {
    record Name(Namespace namespace, String name) {}

    static Optional<Name> nameOf(Workload workload) {
        return workload.set().map(set -> new Name(workload.ref().namespace(), set.name()));
    }

    /**
 * Returns true if a workload has no Placement, or is a gang member that has no cluster yet.
 */
    boolean isOpen(ResourceKey key) {
        Optional<Placement> placed = mirror.placement(key);
        return placed.isEmpty()
                || (placed.get().spec().clusters().isEmpty()
                        && workloads.known(key).flatMap(Workload::set).isPresent());
    }

    /**
 * Returns the unplaced members of the batch's gangs that are not in the batch themselves.
 */
    List<ResourceKey> mates(Map<ResourceKey, Selected> selected) {
        Map<Name, Boolean> wanted = new HashMap<>();
        selected.forEach((key, one) ->
                one.workload()
                        .set()
                        .filter(set -> isOpen(key))
                        .ifPresent(set -> wanted.put(new Name(key.namespace(), set.name()), true)));
        if (wanted.isEmpty()) {
            return List.of();
        }
        List<ResourceKey> mates = new ArrayList<>();
        workloads.forEach((key, workload) -> {
            if (!selected.containsKey(key)
                    && workload.set()
                            .filter(set ->
                                    wanted.containsKey(new Name(key.namespace(), set.name())))
                            .isPresent()
                    && mirror.placement(key)
                            .filter(placement -> !placement.spec().clusters().isEmpty())
                            .isEmpty()) {
                mates.add(key);
            }
        });
        return mates;
    }

    /**
 * Returns the highest priority among the members of a workload's gang in the batch, or its own priority if it has no gang.
 */
    int priority(ResourceKey key, Selected one, Map<ResourceKey, Selected> selected) {
        int own = one.workload().priority().value();
        return one.workload()
                .set()
                .map(set ->
                        selected.entrySet().stream()
                                .filter(other ->
                                        other.getKey().namespace().equals(key.namespace())
                                                && isIn(other.getValue(), set))
                                .mapToInt(other -> other.getValue().workload().priority().value())
                                .max()
                                .orElse(own))
                .orElse(own);
    }

    private static boolean isIn(Selected one, WorkloadSet set) {
        return one.workload().set().filter(its -> its.name().equals(set.name())).isPresent();
    }

    /**
 * Returns a reason for each plan that must be withheld because its gang is incomplete or does not fit.
 */
    Map<ResourceKey, String> heldBack(Map<ResourceKey, Plan> plans) {
        Map<Name, List<ResourceKey>> sets = new HashMap<>();
        plans.forEach((key, plan) ->
                plan.workload()
                        .set()
                        .ifPresent(set ->
                                sets.computeIfAbsent(
                                                new Name(key.namespace(), set.name()),
                                                name -> new ArrayList<>())
                                        .add(key)));
        Map<ResourceKey, String> heldBack = new TreeMap<>();
        sets.forEach((name, keys) ->
                lacks(name, keys, plans)
                        .ifPresent(why -> keys.forEach(key -> heldBack.put(key, why))));
        return heldBack;
    }

    private Optional<String> lacks(
            Name name, List<ResourceKey> keys, Map<ResourceKey, Plan> plans) {
        int size = 0;
        for (ResourceKey key : keys) {
            Plan plan = plans.get(key);
            if (plan != null && plan.unplaced() > 0) {
                return Optional.of(
                        "gang " + name.name() + " must be placed as a whole, but " + plan.workload().ref() + " " + (plan.clusters().isEmpty() ? "fits nowhere" : "fits in part"));
            }
            size =
                    Math.max(
                            size,
                            plan == null
                                    ? 0
                                    : plan.workload().set().map(WorkloadSet::size).orElse(0));
        }
        int there = keys.size() + running(name);
        return there < size
                ? Optional.of(
                        "gang " + name.name() + " must be placed as a whole, but only " + there + " of " + size + " workloads exist")
                : Optional.empty();
    }

    private int running(Name name) {
        int[] running = new int[1];
        workloads.forEach((key, workload) -> {
            if (key.namespace().equals(name.namespace())
                    && workload.set().filter(set -> set.name().equals(name.name())).isPresent()
                    && mirror.placement(key)
                            .filter(placement -> !placement.spec().clusters().isEmpty())
                            .isPresent()) {
                running[0]++;
            }
        });
        return running[0];
    }
}
