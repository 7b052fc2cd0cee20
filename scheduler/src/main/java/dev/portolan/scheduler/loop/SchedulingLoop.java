package dev.portolan.scheduler.loop;

import dev.portolan.controller.AuditPass;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.policy.FormerPolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.cache.ChangeTracker;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.InFlightPlacements;
import dev.portolan.scheduler.loop.cache.PluginResponseCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.queue.CapacityBackoff;
import dev.portolan.scheduler.loop.queue.EvictionDeadlines;
import dev.portolan.scheduler.loop.queue.RetryQueue;
import dev.portolan.scheduler.loop.queue.WatchEventClassifier;
import dev.portolan.scheduler.loop.queue.WorkQueue;
import dev.portolan.scheduler.loop.status.QuotaStatusReporter;
import dev.portolan.scheduler.loop.status.SkippedWorkloadReporter;
import dev.portolan.scheduler.loop.status.UnselectedObjectReporter;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;
import dev.portolan.scheduler.loop.step.SchedulingStep;
import dev.portolan.scheduler.loop.view.SchedulingView;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The controller that maintains one Placement for every object that a policy selects. The loop is a
 * deterministic state machine without I/O or a clock: each step takes inputs and the current time,
 * and returns effects and a wake-up time. The same code therefore runs in production, in
 * simulations and for what-if queries.
 *
 * <p>A step applies its inputs to the {@link ClusterCache}, adds the affected and overdue
 * placements to the {@link WorkQueue}, matches a batch of them to policies with the {@link
 * WorkloadSelector}, and passes the batch to the {@link BatchScheduler}. On a follower node, a step
 * updates the cache but produces no effects.
 *
 * <p>Not thread-safe.
 */
public final class SchedulingLoop {
    /**
     * Limits the decisions in flight, and therefore the size of a batch. Further work stays queued
     * until commits complete.
     */
    static final int MAX_IN_FLIGHT = 512;

    private final ChangeTracker changes = new ChangeTracker();
    private final ClusterCache cache = new ClusterCache(changes);
    private final WorkloadCache workloads = new WorkloadCache(cache, changes);
    private final InFlightPlacements inFlight = new InFlightPlacements(changes);
    private final SchedulingView view = new SchedulingView(cache, workloads, inFlight, changes);
    private final SkippedWorkloadReporter skipped = new SkippedWorkloadReporter(cache);
    private final FormerPolicies formerPolicies = new FormerPolicies(cache, workloads, inFlight);
    private final WorkloadSelector selector =
            new WorkloadSelector(cache, workloads, skipped, formerPolicies);
    private final QuotaStatusReporter quotaReporter = new QuotaStatusReporter();
    private final ExpiringObjects expiring = new ExpiringObjects(cache);
    private final EvictionDeadlines deadlines = new EvictionDeadlines(cache);

    private final RetryQueue retries = new RetryQueue();
    private final AuditPass<ResourceKey> audit = new AuditPass<>(workloads::walkPlacementKeys);
    private final CapacityBackoff capacityBackoff;
    private final WorkQueue workQueue;
    private final BatchScheduler scheduler;
    private final Predicate<Namespace> isScheduled;
    private Optional<Term> term = Optional.empty();
    private Instant lastStepAt = Instant.MIN;

    public SchedulingLoop(PlacementDecider decider) {
        this(decider, _ -> true, /* isWhatIf= */ false);
    }

    /**
     * Creates a loop for a simulation. The workloads of other namespaces only hold capacity, and
     * can be preempted. Waiting workloads are retried without a pause, and no removal is held.
     */
    public SchedulingLoop(PlacementDecider decider, Predicate<Namespace> isScheduled) {
        this(decider, isScheduled, /* isWhatIf= */ true);
    }

    private SchedulingLoop(
            PlacementDecider decider, Predicate<Namespace> isScheduled, boolean isWhatIf) {
        this.isScheduled = isScheduled;
        this.capacityBackoff =
                new CapacityBackoff(isWhatIf ? Duration.ZERO : RetryQueue.MAX_BACKOFF);
        this.workQueue = new WorkQueue(cache, workloads, inFlight, view, capacityBackoff);
        this.scheduler =
                new BatchScheduler(
                        decider,
                        cache,
                        workloads,
                        inFlight,
                        view,
                        workQueue,
                        skipped,
                        formerPolicies,
                        isWhatIf);
    }

    /**
     * Applies the inputs in order, schedules at most one batch, and returns the effects to execute.
     */
    public SchedulingStep step(List<SchedulingInput> inputs, Instant now) {
        inputs.forEach(input -> handle(input, now));
        if (term.isEmpty()) {
            return new SchedulingStep(List.of(), Optional.empty());
        }
        List<ResourceKey> dueRetries = retries.pollDue(now);
        workQueue.addAll(dueRetries);
        if (!dueRetries.isEmpty()) {
            // Other decisions have counted on what the failed commits held or released.

            workQueue.onCapacityFreed();
        }

        workQueue.addAll(deadlines.expiredBetween(lastStepAt, now));
        workQueue.addAll(scheduler.pollExpired(now));
        lastStepAt = now;
        List<SchedulingEffect> effects = new ArrayList<>();
        inputs.forEach(input -> eventAfterCommit(input).ifPresent(effects::add));
        boolean hasMoreWork = scheduleBatch(term.get(), now, effects);
        effects.addAll(skipped.drain());
        effects.addAll(selector.dueEffects(now));
        effects.addAll(quotaReporter.dueEffects(cache, now));
        effects.addAll(expiring.dueEffects(now));
        effects.addAll(formerPolicies.deleteUnused(now));
        Optional<Instant> wakeAt =
                Stream.of(
                                hasMoreWork ? Optional.of(now) : Optional.<Instant>empty(),
                                retries.nextDeadline(),
                                capacityBackoff.nextDeadline(),
                                scheduler.nextDeadline(),
                                selector.nextDeadline(),
                                quotaReporter.nextDeadline(),
                                expiring.nextDeadline(),
                                formerPolicies.nextDeadline(),
                                deadlines.nextDeadline(now))
                        .flatMap(Optional::stream)
                        .min(Instant::compareTo);
        return new SchedulingStep(effects, wakeAt);
    }

    /**
     * Takes a further step for the outdated Placements of the {@link AuditPass}, if the loop is
     * idle. No input and no timer explains its decisions, so each counts as missed.
     */
    public Optional<SchedulingStep> audit(Consumer<Object> onMissed) {
        if (term.isEmpty()
                || inFlight.size() > 0
                || workQueue.hasReady()
                || retries.nextDeadline().isPresent()) {
            return Optional.empty();
        }
        long nowNanos = Instant.EPOCH.until(lastStepAt).toNanos();
        List<ResourceKey> suspects =
                audit.poll(nowNanos).stream().filter(selector::isOutdated).toList();
        if (suspects.isEmpty()) {
            return Optional.empty();
        }
        workQueue.addAll(suspects);
        SchedulingStep step = step(List.of(), lastStepAt);
        suspects.stream().filter(inFlight::contains).forEach(onMissed);
        return Optional.of(step);
    }

    /** Schedules a manifest as a dry run, without changing any state. */
    public PlacementPreview.Result preview(Document manifest, Instant now) {
        Optional<PlacementPolicy> policy = cache.policyFor(manifest);
        return policy.isEmpty()
                ? new PlacementPreview.NotSelected(UnselectedObjectReporter.message(manifest))
                : new PlacementPreview.Planned(scheduler.preview(manifest, policy.get(), now));
    }

    private void handle(SchedulingInput input, Instant now) {
        switch (input) {
            case SchedulingInput.Listed listed -> reload(listed);
            case SchedulingInput.Changed changed -> changed.events().forEach(this::onEvent);
            case SchedulingInput.LeadershipChanged leadership -> {
                term = leadership.term();
                selector.recheckPolicies();
                quotaReporter.markDirty();
                inFlight.clear();
                workloads.pluginResponses().abandonCalls();
                retries.clear();
                scheduler.clear();
                workQueue.addEverything();
            }
            case SchedulingInput.TimerFired timer -> {}
            case SchedulingInput.CommitCompleted completed -> handle(completed, now);
            case SchedulingInput.PluginResponded responded -> {
                workloads.pluginResponses().onResponse(responded, now);
                workQueue.addAll(List.of(responded.placement()));
            }
            case SchedulingInput.WriteFailed failed -> {
                // Any other key is an expired workload, whose deletion
                // ExpiringObjects retries. The work queue would mistake that key for an orphaned
                // Placement and delete the workload even if it was renewed.
                if (failed.key().type().equals(ResourceType.PLACEMENTS)) {
                    retryWithBackoff(failed.key(), now);
                } else if (failed.key().type().equals(FormerPolicy.TYPE)) {
                    formerPolicies.onDeletionFailed(now);
                }
            }
        }
    }

    private void reload(SchedulingInput.Listed listed) {
        cache.clear(listed.revision());
        workloads.clear();
        inFlight.clear();
        selector.clear();
        expiring.clear();
        for (StoredObject object : listed.objects()) {
            cache.put(object);
            workloads.trackTemplate(object);
            expiring.track(object.key());
        }
        cache.placements().keySet().stream()
                .filter(key -> !isScheduled.test(key.namespace()))
                .forEach(workloads::tryLoad);
        scheduler.clear();
        deadlines.reset();
        workQueue.reset();
    }

    private void onEvent(WatchEvent event) {
        if (!cache.apply(event)) {
            return;
        }
        ResourceKey key = event.object().key();
        workloads.trackTemplate(event.object());
        expiring.track(key);
        deadlines.onEvent(event);
        formerPolicies.onEvent(event);
        quotaReporter.onObjectChanged(key.type());
        WatchEventClassifier.Scope scope = workQueue.onEvent(event);
        if (scope == WatchEventClassifier.Scope.EVERYTHING
                || scope == WatchEventClassifier.Scope.CLUSTER_JOINED
                || scope == WatchEventClassifier.Scope.CLUSTER_LOST) {
            selector.recheckPolicies();
        } else if (scope == WatchEventClassifier.Scope.NAMESPACE
                && PlacementPolicy.isType(key.type())
                && term.isPresent()) {
            selector.recheckPolicy(key);
        }
        if (event.type() == WatchEvent.Type.DELETED) {
            forgetOnFollower(
                    key.type().equals(ResourceType.PLACEMENTS)
                            ? key
                            : WorkloadCache.placementKeyOf(event.object()));
        }
        if (inFlight.matchesStored(key, cache.placement(key))) {
            inFlight.remove(key);
        }
    }

    private void handle(SchedulingInput.CommitCompleted completed, Instant now) {
        ResourceKey key = completed.effect().commit().key();
        switch (completed.outcome()) {
            case PlanCommitter.Committed committed -> {
                retries.forget(key);
                // The watch event can arrive before the commit result, so the in-flight entry may
                // already belong to the next decision.
                if (inFlight.contains(key)
                        && cache.get(key)
                                .filter(object -> !committed.revision().isAfter(object.revision()))
                                .isPresent()
                        && inFlight.matchesStored(
                                key,
                                Optional.of(
                                        Placement.read(completed.effect().commit().placement())))) {
                    inFlight.remove(key);
                }
            }
            case PlanCommitter.Refused refused -> retryWithBackoff(key, now);
            case PlanCommitter.OverQuota overQuota -> retryWithBackoff(key, now);
            case PlanCommitter.Stale stale -> retryWithBackoff(key, now);
        }
    }

    /**
     * A follower does not drain its work queue, which would otherwise keep every name ever used.
     */
    private void forgetOnFollower(ResourceKey placement) {
        if (term.isEmpty() && workloads.get(placement).isEmpty()) {
            workQueue.remove(placement);
        }
    }

    private void retryWithBackoff(ResourceKey placement, Instant now) {

        inFlight.remove(placement);
        retries.schedule(placement, now);
    }

    /** Returns the event to record if the input reports the outcome of a commit. */
    private static Optional<SchedulingEffect> eventAfterCommit(SchedulingInput input) {
        if (!(input instanceof SchedulingInput.CommitCompleted(var commit, var outcome))) {
            return Optional.empty();
        }
        return switch (outcome) {
            case PlanCommitter.Committed _ ->
                    commit.isRepeat() ? Optional.empty() : Optional.of(commit.event());
            case PlanCommitter.Refused(var shortages) ->
                    shortages.stream()
                            .findFirst()
                            .map(first ->
                                    first.cluster() + " has too little free " + first.resource())
                            .flatMap(cause -> refusalEvent(commit, cause));
            case PlanCommitter.OverQuota(var violations) ->
                    violations.stream()
                            .findFirst()
                            .flatMap(first -> refusalEvent(commit, first.toString()));
            case PlanCommitter.Stale _ -> Optional.empty();
        };
    }

    /**
     * The next decision avoids a refusal, except for a Job or a Pod that is adopted where it runs,
     * because it would run twice anywhere else.
     */
    private static Optional<SchedulingEffect> refusalEvent(
            SchedulingEffect.Commit commit, String cause) {
        StoredObject template = commit.event().involvedObject();
        return WorkloadRef.of(template).runsOnce()
                ? Optional.of(
                        new SchedulingEffect.RecordEvent(
                                template,
                                EventSink.Severity.Warning,
                                "NotReserved",
                                "it waits for its reservation: " + cause))
                : Optional.empty();
    }

    /**
     * Schedules the next batch and appends its effects. Returns true if another batch can start
     * immediately.
     *
     * <p>New workloads wait until the members have reported any copies that already run there and
     * can be adopted. A workload that is skipped as invalid keeps its placement, but can still be
     * preempted or moved off a member that it must leave.
     */
    private boolean scheduleBatch(Term leaderTerm, Instant now, List<SchedulingEffect> effects) {
        int freeSlots = MAX_IN_FLIGHT - inFlight.size();
        List<ResourceKey> keys =
                workQueue.poll(freeSlots, now).stream()
                        .filter(key -> isScheduled.test(key.namespace()))
                        .toList();
        keys.forEach(key -> view.line().onQueued(key, now));
        WorkloadSelector.Batch batch = selector.select(keys, now);
        List<ResourceKey> gangMembers = scheduler.missingGangMembers(batch.selected());
        gangMembers.forEach(workQueue::remove);
        batch.add(selector.select(gangMembers, now));
        batch.dropped().forEach(scheduler::forget);

        batch.dropped().stream().filter(key -> cache.get(key).isEmpty()).forEach(retries::forget);
        batch.deselected()
                .forEach(key -> scheduler.deselect(key, leaderTerm, now).ifPresent(effects::add));
        if (cache.adoptable().isIncomplete()) {
            batch.selected().keySet().removeIf(key -> cache.placement(key).isEmpty());
        }
        Set<ResourceKey> awaitingPlugins = new HashSet<>(batch.selected().keySet());
        effects.addAll(callPlugins(batch.selected(), now));
        awaitingPlugins.removeAll(batch.selected().keySet());
        List<SchedulingEffect.Commit> commits =
                scheduler.schedule(batch.selected(), leaderTerm, now);
        effects.addAll(batch.effects());
        effects.addAll(commits);
        batch.selected().values().forEach(candidate -> warnIfUncallable(candidate, effects));
        for (ResourceKey key : keys) {
            if (skipped.contains(key) && !awaitingPlugins.contains(key)) {
                if (workloads.readManifestIfUnknown(key)) {
                    // The skipped workload's priority is now known, so a waiting workload may be
                    // able to preempt it.
                    workQueue.addAll(cache.unplaced());
                    workQueue.addAll(inFlight.keys());
                }
                scheduler.evacuate(key, leaderTerm, now).ifPresent(effects::add);
            }
        }
        if (!commits.isEmpty()) {
            workQueue.addAll(scheduler.awaitingDependencies());
        }
        boolean full = inFlight.size() >= MAX_IN_FLIGHT;
        return !full && workQueue.hasReady();
    }

    private void warnIfUncallable(
            WorkloadCache.SelectedWorkload candidate, List<SchedulingEffect> effects) {
        if (!candidate.workload().serves().isEmpty() && view.isUncallable(candidate.workload())) {
            effects.add(
                    new SchedulingEffect.RecordEvent(
                            candidate.template(),
                            EventSink.Severity.Warning,
                            "NotCallable",
                            "its Service is exported, but it runs only in members whose gateway has"
                                    + " no address, so no other member can call it"));
        }
    }

    /**
     * Returns the plugin calls that a batch needs, and removes the workloads that await a response
     * from it. The response queues them again.
     */
    private List<SchedulingEffect> callPlugins(
            Map<ResourceKey, WorkloadCache.SelectedWorkload> selected, Instant now) {
        PluginResponseCache pluginResponses = workloads.pluginResponses();
        List<SchedulingEffect> calls = new ArrayList<>();
        selected.forEach((key, candidate) ->
                calls.addAll(pluginResponses.startCalls(key, candidate, cache, now)));
        selected.entrySet()
                .removeIf(
                        entry -> pluginResponses.hasCallInFlight(entry.getKey(), entry.getValue()));
        return calls;
    }
}
