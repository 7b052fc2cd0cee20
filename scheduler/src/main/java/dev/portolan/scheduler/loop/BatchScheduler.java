package dev.portolan.scheduler.loop;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.time.CronSchedule;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.batch.SchedulingOrder;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.GangScheduling;
import dev.portolan.scheduler.loop.cache.InFlightPlacements;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache.SelectedWorkload;
import dev.portolan.scheduler.loop.commit.CommitBuilder;
import dev.portolan.scheduler.loop.queue.GracePeriodTimers;
import dev.portolan.scheduler.loop.queue.WorkQueue;
import dev.portolan.scheduler.loop.status.SkippedWorkloadReporter;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.view.SchedulingView;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Schedules a batch of workloads one by one, so that each decision sees the reservations of the
 * earlier ones. A workload whose decision throws is skipped and reported, and does not affect the
 * rest. Not thread-safe.
 */
final class BatchScheduler {
    /** The time that a CronJob gets to move before a run. */
    private static final Duration RUN_LEAD = Duration.ofSeconds(30);

    private final PlacementDecider decider;
    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private final FormerPolicies formerPolicies;
    private final GangScheduling gangs;
    private final InFlightPlacements inFlight;
    private final SchedulingView view;
    private final CommitBuilder commitBuilder;
    private final WorkQueue workQueue;
    private final SkippedWorkloadReporter skipped;

    /**
     * Grace periods of new workloads that wait for the services they call, or their affinity
     * targets, to be placed.
     */
    private final GracePeriodTimers dependencyGrace = new GracePeriodTimers();

    /**
     * Grace periods of workloads that have preempted others, while the capacity freed (nominated)
     * for them does not appear in the members' reports.
     */
    private final GracePeriodTimers nominationGrace = new GracePeriodTimers();

    private final GracePeriodTimers removalDelays = new GracePeriodTimers();

    /** The ends of turns, and the next runs of CronJobs. */
    private final GracePeriodTimers reviews = new GracePeriodTimers();

    /** Empty in a what-if query, which shows the outcome after any delay and approval. */
    private final Optional<IndirectRemovals> removals;

    BatchScheduler(
            PlacementDecider decider,
            ClusterCache cache,
            WorkloadCache workloads,
            InFlightPlacements inFlight,
            SchedulingView view,
            WorkQueue workQueue,
            SkippedWorkloadReporter skipped,
            FormerPolicies formerPolicies,
            boolean isWhatIf) {
        this.removals =
                isWhatIf
                        ? Optional.empty()
                        : Optional.of(new IndirectRemovals(cache, removalDelays));
        this.skipped = skipped;
        this.decider = decider;
        this.cache = cache;
        this.workloads = workloads;
        this.formerPolicies = formerPolicies;
        this.gangs = new GangScheduling(cache, workloads);
        this.inFlight = inFlight;
        this.view = view;
        this.commitBuilder =
                new CommitBuilder(decider, cache, workloads, inFlight, view, nominationGrace);
        this.workQueue = workQueue;
    }

    void clear() {
        dependencyGrace.clear();
        nominationGrace.clear();
        reviews.clear();
        view.line().clear();
        formerPolicies.recheckAll();
        removals.ifPresent(IndirectRemovals::clear);
    }

    void forget(ResourceKey placement) {
        dependencyGrace.remove(placement);
        nominationGrace.remove(placement);
        removals.ifPresent(held -> held.forget(placement));
        workQueue.forget(placement);
        reviews.cancelWakeUp(placement);
        commitBuilder.forget(placement);
        view.line().release(placement).ifPresent(_ -> workQueue.onCapacityFreed());
    }

    /**
     * Returns the placements whose wait for dependencies, nominated capacity or further edits has
     * just expired.
     */
    List<ResourceKey> pollExpired(Instant now) {
        return Stream.of(dependencyGrace, nominationGrace, removalDelays, reviews)
                .flatMap(timers -> timers.pollExpired(now).stream())
                .toList();
    }

    /**
     * Returns the new placements that wait for a called service or a required affinity target to be
     * placed.
     */
    List<ResourceKey> awaitingDependencies() {
        return dependencyGrace.keys();
    }

    Optional<Instant> nextDeadline() {
        return Stream.of(dependencyGrace, nominationGrace, removalDelays, reviews)
                .flatMap(timers -> timers.nextDeadline().stream())
                .min(Instant::compareTo);
    }

    /** Returns the unplaced gang members that must join the batch, except for those in flight. */
    List<ResourceKey> missingGangMembers(Map<ResourceKey, SelectedWorkload> selected) {
        return gangs.missingMembers(selected).stream()
                .filter(key -> !inFlight.contains(key))
                .toList();
    }

    /**
     * Returns the commit that gives a placement its former policy, under which it is then
     * scheduled.
     */
    Optional<SchedulingEffect.Commit> deselect(ResourceKey key, Term term, Instant now) {
        Optional<String> former = formerPolicies.lastOf(key);
        if (former.isEmpty()) {
            skipped.report(key, workloads.template(key).orElseThrow(), "no policy selects it", now);
        }
        return former.flatMap(
                policy -> commitBuilder.hold(key, policy, Optional.empty(), term, now));
    }

    /** See {@link CommitBuilder#evacuate}. */
    Optional<SchedulingEffect.Commit> evacuate(ResourceKey placement, Term term, Instant now) {
        return commitBuilder.evacuate(placement, term, now);
    }

    /** Returns the plan for a workload as a dry run, without changing any state. */
    Plan preview(Document manifest, PlacementPolicy policy, Instant now) {
        return view.preview(decider, manifest, policy, now);
    }

    /**
     * Schedules a batch and returns a commit for each placement that changes. Those placements are
     * then in flight. Higher priorities go first; within a priority, existing placements go before
     * new ones.
     */
    List<SchedulingEffect.Commit> schedule(
            Map<ResourceKey, SelectedWorkload> selected, Term term, Instant now) {
        TreeMap<Integer, Map<ResourceKey, SelectedWorkload>> byPriority =
                new TreeMap<>(Comparator.reverseOrder());
        selected.forEach((key, candidate) ->
                byPriority
                        .computeIfAbsent(
                                gangs.effectivePriority(key, candidate, selected),
                                priority -> new HashMap<>())
                        .put(key, candidate));
        List<SchedulingEffect.Commit> effects = new ArrayList<>();
        byPriority
                .values()
                .forEach(samePriority -> effects.addAll(scheduleOrSkip(samePriority, term, now)));
        return effects;
    }

    /** If a batch fails, undoes it and decides each gang or workload alone to find the cause. */
    private List<SchedulingEffect.Commit> scheduleOrSkip(
            Map<ResourceKey, SelectedWorkload> batch, Term term, Instant now) {
        Set<ResourceKey> inFlightBefore = new HashSet<>(inFlight.keys());
        List<SchedulingEffect.Commit> effects = new ArrayList<>();
        try {
            scheduleSamePriority(batch, term, now, effects);
            batch.keySet().forEach(skipped::forget);
        } catch (RuntimeException e) {
            effects.clear();
            inFlight.keys().stream()
                    .filter(key -> !inFlightBefore.contains(key))
                    .toList()
                    .forEach(inFlight::remove);
            Collection<Map<ResourceKey, SelectedWorkload>> groups = groupByGang(batch);
            if (groups.size() > 1) {
                groups.forEach(gang -> effects.addAll(scheduleOrSkip(gang, term, now)));
            } else {
                batch.forEach((key, candidate) -> {
                    forget(key);
                    skipped.report(key, candidate.template(), e, now);
                });
            }
        }
        return effects;
    }

    private static Collection<Map<ResourceKey, SelectedWorkload>> groupByGang(
            Map<ResourceKey, SelectedWorkload> batch) {
        Map<Object, Map<ResourceKey, SelectedWorkload>> groups = new LinkedHashMap<>();
        new TreeMap<>(batch)
                .forEach((key, candidate) ->
                        groups.computeIfAbsent(
                                        GangScheduling.keyOf(candidate.workload())
                                                .map(Object.class::cast)
                                                .orElse(key),
                                        _ -> new TreeMap<>())
                                .put(key, candidate));
        return groups.values();
    }

    private void scheduleSamePriority(
            Map<ResourceKey, SelectedWorkload> selected,
            Term term,
            Instant now,
            List<SchedulingEffect.Commit> effects) {
        List<ResourceKey> order = schedulingOrder(selected);
        Consumer<ResourceKey> reschedule =
                key -> {
                    SelectedWorkload candidate = require(selected, key);
                    // A workload that was just preempted is in flight, and is rescheduled after
                    // that commit.
                    if (!gangs.needsInitialPlacement(key) && !inFlight.contains(key)) {
                        dependencyGrace.remove(key);
                        Plan plan =
                                view.decide(decider, candidate.workload(), candidate.policy(), now);
                        effects.addAll(commitOrHold(key, candidate, plan, term, now));
                    }
                };
        order.stream().filter(key -> !cache.unplaced().contains(key)).forEach(reschedule);
        view.line()
                .forEachInOrder(
                        order.stream().filter(cache.unplaced()::contains).toList(), reschedule);
        new InitialPlacementBatch(decider, view, inFlight, gangs, selected, now)
                .schedule(
                        order.stream().filter(gangs::needsInitialPlacement).toList(),
                        key -> !shouldWaitForDependencies(key, require(selected, key), now))
                .forEach((key, plan) ->
                        effects.addAll(commitOrHold(key, require(selected, key), plan, term, now)));
    }

    private List<SchedulingEffect.Commit> commitOrHold(
            ResourceKey key, SelectedWorkload candidate, Plan plan, Term term, Instant now) {
        planReview(key, candidate, plan, now);
        if (candidate.policy().isFormer()) {
            workQueue.onDecision(key, plan);
            Placement current = cache.placement(key).orElseThrow();
            return PlannedLoss.of(current, plan, cache)
                    .neededPartOf(plan, current)
                    .map(part -> commitBuilder.build(key, candidate, part, term, now))
                    .orElseGet(() -> deselect(key, term, now).stream().toList());
        }
        IndirectRemovals.Held held =
                removals.flatMap(indirect -> indirect.review(key, candidate.policy(), plan, now))
                        .orElse(null);
        if (held == null) {
            workQueue.onDecision(key, plan);
            return commitBuilder.build(key, candidate, plan, term, now);
        }
        // While a policy waits to take over, the rules of the previous one stay.
        String present = cache.placement(key).orElseThrow().spec().policy();
        String policy =
                present.equals(plan.policy().display())
                        ? present
                        : formerPolicies.lastOf(key).orElse(present);
        return held
                .part()
                .map(part -> commitBuilder.holdPartly(key, part, held.hold(), term, now))
                .or(() -> commitBuilder.hold(key, policy, Optional.of(held.hold()), term, now))
                .stream()
                .toList();
    }

    /** Renews or ends a Job's turn, and looks at a CronJob again just before it needs room. */
    private void planReview(ResourceKey key, SelectedWorkload candidate, Plan plan, Instant now) {
        Workload workload = candidate.workload();
        if (!workload.runsOnce() && !workload.ref().isCronJob()) {
            return;
        }
        Optional<ClusterName> former = view.line().release(key);
        boolean waits =
                (plan.clusters().isEmpty() || (plan.unplaced() > 0 && findsNoRoom(key)))
                        && workload.gang().isEmpty()
                        && !candidate.isIdle();
        Optional<Instant> review =
                waits
                        ? view.takeTurn(decider, candidate, former, now)
                        : beforeNextRun(candidate.template().content(), now);
        review.ifPresent(time -> reviews.wakeAt(key, time));
        if (former.isPresent() && review.isEmpty()) {
            workQueue.onCapacityFreed();
        }
    }

    private boolean findsNoRoom(ResourceKey key) {
        return cache.placement(key).stream()
                .flatMap(placement -> placement.status().clusters().stream())
                .flatMap(report -> report.refusal().stream())
                .anyMatch(refusal -> refusal.retryAt().isEmpty() && refusal.nodes() == 0);
    }

    private static Optional<Instant> beforeNextRun(Document template, Instant now) {
        try {
            ZoneId zone =
                    CronSchedule.parseTimeZone(
                            template.optionalText("spec", "timeZone").orElse("UTC"));
            return template.optionalText("spec", "schedule")
                    .flatMap(
                            schedule -> CronSchedule.parse(schedule).next(now.plus(RUN_LEAD), zone))
                    .map(run -> run.minus(RUN_LEAD));
        } catch (IllegalArgumentException _) {
            return Optional
                    .empty(); // Only the member knows when an interval such as `@every 1h` ends.
        }
    }

    private static SelectedWorkload require(
            Map<ResourceKey, SelectedWorkload> selected, ResourceKey key) {
        return Objects.requireNonNull(selected.get(key), key::toString);
    }

    /**
     * Orders a batch. Workloads with required affinity come last, so that their targets are already
     * placed.
     */
    private static List<ResourceKey> schedulingOrder(Map<ResourceKey, SelectedWorkload> selected) {
        Map<ResourceKey, Workload> batch = new HashMap<>();
        selected.forEach((key, candidate) -> batch.put(key, candidate.workload()));
        Predicate<ResourceKey> hasRequiredAffinity =
                key ->
                        Optional.ofNullable(selected.get(key))
                                .map(candidate ->
                                        candidate.policy().spec().workloadAffinity().required())
                                .filter(required -> !required.isEmpty())
                                .isPresent();
        return SchedulingOrder.of(batch).stream()
                .sorted(Comparator.comparing(hasRequiredAffinity::test))
                .toList();
    }

    /**
     * Returns true if a new workload should wait briefly for the services that it calls and for its
     * affinity targets, so that it starts near them.
     */
    private boolean shouldWaitForDependencies(
            ResourceKey key, SelectedWorkload candidate, Instant now) {
        if (!view.areDependenciesPlaced(candidate.workload(), candidate.policy())) {
            return dependencyGrace.shouldWait(key, now);
        }
        dependencyGrace.remove(key);
        return false;
    }
}
