package dev.portolan.control.placement;

import dev.portolan.control.placement.Workloads.Selected;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.ResourceKey;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Jointly schedules workloads that run nowhere yet. Their plans are reserved tentatively as in-flight placements, improved by the {@link Together}, and withdrawn if their gang cannot be placed completely. Not thread-safe.
 */
final class FirstPlacements implements Together.Board<ResourceKey> {
    private final PlacementDecider decider;
    private final Surroundings surroundings;
    private final UnderWay underWay;
    private final Sets sets;
    private final Map<ResourceKey, Selected> selected;
    private final Instant now;

    FirstPlacements(
            PlacementDecider decider,
            Surroundings surroundings,
            UnderWay underWay,
            Sets sets,
            Map<ResourceKey, Selected> selected,
            Instant now) {
        this.decider = decider;
        this.surroundings = surroundings;
        this.underWay = underWay;
        this.sets = sets;
        this.selected = selected;
        this.now = now;
    }

    /**
 * Decides whether to schedule a workload now. Called in scheduling order, after the earlier workloads have their reservations.
 */
    interface Readiness {
        boolean isReady(ResourceKey placement);
    }

    /**
 * Returns a plan for each ready workload, in the given order.
 */
    Map<ResourceKey, Plan> decide(List<ResourceKey> order, Readiness readiness) {
        Map<ResourceKey, Plan> first = new LinkedHashMap<>();
        for (ResourceKey key : order) {
            if (readiness.isReady(key)) {
                Plan plan = decide(key);
                put(key, plan);
                first.put(key, plan);
            }
        }
        Map<ResourceKey, Plan> better = new Together<>(this).improve(first);
        first.replaceAll((key, plan) -> better.getOrDefault(key, plan));
        Map<ResourceKey, String> heldBack = sets.heldBack(first);
        heldBack.keySet().forEach(this::take);
        first.replaceAll((key, plan) -> {
            String why = heldBack.get(key);
            return why == null
                    ? heldBack.isEmpty() || plan.unplaced() == 0 ? plan : again(key)
                    : plan.heldBack(why);
        });
        return first;
    }

    /**
 * Schedules a workload again after a blocked gang has released its capacity.
 */
    private Plan again(ResourceKey key) {
        take(key);
        Plan plan = decide(key);
        put(key, plan);
        return plan;
    }

    @Override
    public Plan decide(ResourceKey placement) {
        Selected one = selected(placement);
        return surroundings.decide(decider, one.workload(), one.policy(), now);
    }

    @Override
    public void put(ResourceKey placement, Plan plan) {
        underWay.put(
                new Placement(
                        placement.namespace(),
                        placement.name(),
                        PlacementWriter.spec(plan, now, 0),
                        Placement.Status.EMPTY));
    }

    @Override
    public void take(ResourceKey placement) {
        underWay.remove(placement);
    }

    @Override
    public boolean isCrowded(Plan plan) {
        return plan.workload().request().pods() > 0
                && plan.clusters().stream()
                        .anyMatch(share -> surroundings.isCrowded(share.cluster()));
    }

    private Selected selected(ResourceKey placement) {
        Selected one = selected.get(placement);
        if (one == null) {
            throw new IllegalArgumentException(placement + " is not selected");
        }
        return one;
    }
}
