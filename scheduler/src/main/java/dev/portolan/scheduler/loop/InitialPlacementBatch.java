package dev.portolan.scheduler.loop;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.scheduler.loop.batch.BatchOptimizer;
import dev.portolan.scheduler.loop.cache.GangScheduling;
import dev.portolan.scheduler.loop.cache.InFlightPlacements;
import dev.portolan.scheduler.loop.cache.WorkloadCache.SelectedWorkload;
import dev.portolan.scheduler.loop.commit.PlacementRenderer;
import dev.portolan.scheduler.loop.view.SchedulingView;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Jointly schedules workloads that run nowhere yet. Their plans are reserved tentatively as
 * in-flight placements, improved by the {@link BatchOptimizer}, and withdrawn if their gang cannot
 * be placed completely. Not thread-safe.
 */
public final class InitialPlacementBatch implements BatchOptimizer.TentativeSchedule<ResourceKey> {
    private final PlacementDecider decider;
    private final SchedulingView view;
    private final InFlightPlacements inFlight;
    private final GangScheduling gangs;
    private final Map<ResourceKey, SelectedWorkload> selected;
    private final Instant now;

    public InitialPlacementBatch(
            PlacementDecider decider,
            SchedulingView view,
            InFlightPlacements inFlight,
            GangScheduling gangs,
            Map<ResourceKey, SelectedWorkload> selected,
            Instant now) {
        this.decider = decider;
        this.view = view;
        this.inFlight = inFlight;
        this.gangs = gangs;
        this.selected = selected;
        this.now = now;
    }

    /**
     * Returns a plan for each ready workload, in the given order.
     *
     * @param isReady called in that order, after the earlier workloads have their reservations
     */
    public Map<ResourceKey, Plan> schedule(
            List<ResourceKey> order, Predicate<ResourceKey> isReady) {
        Map<ResourceKey, Plan> plans = new LinkedHashMap<>();
        for (ResourceKey key : order) {
            if (isReady.test(key)) {
                Plan plan = decide(key);
                reserve(key, plan);
                plans.put(key, plan);
            }
        }
        Map<ResourceKey, Plan> improved = new BatchOptimizer<>(this).improve(plans);
        plans.replaceAll((key, plan) -> improved.getOrDefault(key, plan));
        Map<ResourceKey, String> blockedReasons = gangs.blockedReasons(plans);
        blockedReasons.keySet().forEach(this::unreserve);
        plans.replaceAll((key, plan) -> {
            String blockedReason = blockedReasons.get(key);
            return blockedReason == null
                    ? blockedReasons.isEmpty() || plan.unplaced() == 0 ? plan : reschedule(key)
                    : plan.heldBack(blockedReason);
        });
        return plans;
    }

    /** Schedules a workload again after a blocked gang has released its capacity. */
    private Plan reschedule(ResourceKey key) {
        unreserve(key);
        Plan plan = decide(key);
        reserve(key, plan);
        return plan;
    }

    @Override
    public Plan decide(ResourceKey placement) {
        SelectedWorkload candidate = require(placement);
        return view.decide(decider, candidate.workload(), candidate.policy(), now);
    }

    @Override
    public void reserve(ResourceKey placement, Plan plan) {
        inFlight.put(
                new Placement(
                        placement.namespace(),
                        placement.name(),
                        PlacementRenderer.spec(plan, now, 0),
                        Placement.Status.EMPTY));
    }

    @Override
    public void unreserve(ResourceKey placement) {
        inFlight.remove(placement);
    }

    @Override
    public boolean isCrowded(Plan plan) {
        return plan.workload().request().pods() > 0
                && plan.clusters().stream().anyMatch(share -> view.isCrowded(share.cluster()));
    }

    private SelectedWorkload require(ResourceKey placement) {
        SelectedWorkload candidate = selected.get(placement);
        if (candidate == null) {
            throw new IllegalArgumentException(placement + " is not selected");
        }
        return candidate;
    }
}
