package dev.portolan.scheduler.loop.cache;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadGang;
import dev.portolan.scheduler.loop.cache.WorkloadCache.SelectedWorkload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules of gang scheduling: workloads in one namespace that share the {@code portolan.dev/set}
 * annotation are placed all together or not at all.
 */
public record GangScheduling(ClusterCache cache, WorkloadCache workloads) {
    public record GangKey(Namespace namespace, String name) {}

    public static Optional<GangKey> keyOf(Workload workload) {
        return workload.gang().map(gang -> new GangKey(workload.ref().namespace(), gang.name()));
    }

    /** Returns true if a workload has no Placement, or is a gang member that has no cluster yet. */
    public boolean needsInitialPlacement(ResourceKey key) {
        Optional<Placement> existing = cache.placement(key);
        return existing.isEmpty()
                || (existing.get().spec().clusters().isEmpty()
                        && workloads.get(key).flatMap(Workload::gang).isPresent());
    }

    /** Returns the unplaced members of the batch's gangs that are not in the batch themselves. */
    public List<ResourceKey> missingMembers(Map<ResourceKey, SelectedWorkload> selected) {
        return selected.entrySet().stream()
                .flatMap(entry ->
                        keyOf(entry.getValue().workload())
                                .filter(_ -> needsInitialPlacement(entry.getKey()))
                                .stream())
                .distinct()
                .flatMap(gang -> workloads.membersOf(gang).stream())
                .filter(key -> !selected.containsKey(key) && !isPlaced(key))
                .toList();
    }

    /**
     * Returns the highest priority among the members of a workload's gang in the batch, or its own
     * priority if it has no gang.
     */
    public int effectivePriority(
            ResourceKey key,
            SelectedWorkload candidate,
            Map<ResourceKey, SelectedWorkload> selected) {
        int ownPriority = candidate.workload().priority().value();
        return candidate
                .workload()
                .gang()
                .map(gang ->
                        selected.entrySet().stream()
                                .filter(other ->
                                        other.getKey().namespace().equals(key.namespace())
                                                && isMemberOf(other.getValue(), gang))
                                .mapToInt(other -> other.getValue().workload().priority().value())
                                .max()
                                .orElse(ownPriority))
                .orElse(ownPriority);
    }

    private static boolean isMemberOf(SelectedWorkload candidate, WorkloadGang gang) {
        return candidate
                .workload()
                .gang()
                .filter(ownGang -> ownGang.name().equals(gang.name()))
                .isPresent();
    }

    /**
     * Returns a reason for each plan that must be withheld because its gang is incomplete or does
     * not fit.
     */
    public Map<ResourceKey, String> blockedReasons(Map<ResourceKey, Plan> plans) {
        Map<GangKey, List<ResourceKey>> membersByGang = new HashMap<>();
        plans.forEach((key, plan) ->
                plan.workload()
                        .gang()
                        .ifPresent(gang ->
                                membersByGang
                                        .computeIfAbsent(
                                                new GangKey(key.namespace(), gang.name()),
                                                gangKey -> new ArrayList<>())
                                        .add(key)));
        Map<ResourceKey, String> reasons = new TreeMap<>();
        membersByGang.forEach((gangKey, keys) ->
                blockedReason(gangKey, keys, plans)
                        .ifPresent(reason -> keys.forEach(key -> reasons.put(key, reason))));
        return reasons;
    }

    private Optional<String> blockedReason(
            GangKey gangKey, List<ResourceKey> keys, Map<ResourceKey, Plan> plans) {
        int requiredSize = 0;
        for (ResourceKey key : keys) {
            Plan plan = plans.get(key);
            if (plan != null && plan.unplaced() > 0) {
                return Optional.of(
                        "gang "
                                + gangKey.name()
                                + " must be placed as a whole, but "
                                + plan.workload().ref()
                                + " "
                                + (plan.clusters().isEmpty() ? "fits nowhere" : "fits in part"));
            }
            requiredSize =
                    Math.max(
                            requiredSize,
                            plan == null
                                    ? 0
                                    : plan.workload().gang().map(WorkloadGang::size).orElse(0));
        }
        long present =
                keys.size() + workloads.membersOf(gangKey).stream().filter(this::isPlaced).count();
        return present < requiredSize
                ? Optional.of(
                        "gang "
                                + gangKey.name()
                                + " must be placed as a whole, but only "
                                + present
                                + " of "
                                + requiredSize
                                + " workloads exist")
                : Optional.empty();
    }

    private boolean isPlaced(ResourceKey key) {
        return cache.placement(key)
                .filter(placement -> !placement.spec().clusters().isEmpty())
                .isPresent();
    }
}
