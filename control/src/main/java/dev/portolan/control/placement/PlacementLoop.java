package dev.portolan.control.placement;

import dev.portolan.model.control.Term;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The controller that maintains one Placement for every object that a policy selects. The loop is a deterministic state machine without I/O or a clock: each step takes inputs and the current time, and returns effects and a wake-up time. The same code therefore runs in production, in simulations and for what-if queries.
 * 
 * <p>A step applies its inputs to the {@link Mirror}, adds the affected and overdue placements to the {@link Doubts}, matches a batch of them to policies with the {@link Selection}, and passes the batch to the {@link Decisions}. On a follower node, a step updates the cache but produces no effects.
 * 
 * <p>Not thread-safe.
 */
public final class PlacementLoop {
    /**
 * Limits the decisions in flight, and therefore the size of a batch. Further work stays queued until commits complete.
 */
    static final int MOST_UNDER_WAY = 512;

    private final Changes changes = new Changes();
    private final Mirror mirror = new Mirror(changes);
    private final Workloads workloads = new Workloads(mirror, changes);
    private final UnderWay underWay = new UnderWay(changes);
    private final Surroundings surroundings =
            new Surroundings(mirror, workloads, underWay, changes);
    private final Doubts doubts = new Doubts(mirror, workloads, underWay, surroundings);
    private final SetAsideReports setAside = new SetAsideReports(mirror);
    private final Selection selection = new Selection(mirror, workloads, setAside);
    private final QuotaReports quotaReports = new QuotaReports();
    private final ExpiringObjects expiring = new ExpiringObjects();
    private final Retries retries = new Retries();
    private final Decisions decisions;
    private Optional<Term> term = Optional.empty();
    private Instant decidedUntil = Instant.MIN;

    public PlacementLoop(PlacementDecider decider) {
        this.decisions =
                new Decisions(decider, mirror, workloads, underWay, surroundings, doubts, setAside);
    }

    /**
 * Applies the inputs in order, schedules at most one batch, and returns the effects to execute.
 */
    public Step step(List<Input> inputs, Instant now) {
        inputs.forEach(input -> takeIn(input, now));
        if (term.isEmpty()) {
            return new Step(List.of(), Optional.empty());
        }
        Retries.Due due = retries.due(now);
        doubts.addAll(due.placements());
        if (due.owed()) {
            doubts.unplaced();
        }
        PolicyMatcher matcher = mirror.matcher();
        Deadlines deadlines = new Deadlines(mirror, key -> tolerated(key, matcher));
        doubts.addAll(deadlines.passed(decidedUntil, now));
        doubts.addAll(decisions.overdue(now));
        decidedUntil = now;
        List<Effect> effects = new ArrayList<>();
        inputs.forEach(input -> told(input).ifPresent(effects::add));
        boolean more = decideBatch(term.get(), matcher, now, effects);
        effects.addAll(setAside.drain());
        effects.addAll(selection.due(now));
        effects.addAll(quotaReports.due(mirror, now));
        effects.addAll(expiring.due(mirror, now));
        Optional<Instant> wakeAt =
                Stream.of(
                                more ? Optional.of(now) : Optional.<Instant>empty(),
                                retries.next(),
                                decisions.next(),
                                selection.next(),
                                quotaReports.next(),
                                expiring.next(),
                                deadlines.next(now))
                        .flatMap(Optional::stream)
                        .min(Instant::compareTo);
        return new Step(effects, wakeAt);
    }

    /**
 * Schedules a manifest as a dry run, without changing any state.
 */
    PlacementPreview.Answer preview(Document manifest, Instant now) {
        Optional<PlacementPolicy> policy = mirror.matcher().match(manifest);
        return policy.isEmpty()
                ? new PlacementPreview.NotSelected(Unselected.message(manifest))
                : new PlacementPreview.Planned(
                        decisions.preview(mirror.reader().read(manifest), policy.get(), now));
    }

    /**
 * Returns the store revision that the loop's cache reflects.
 */
    Revision revision() {
        return mirror.revision();
    }

    private void takeIn(Input input, Instant now) {
        switch (input) {
            case Input.Listed listed -> takeInAll(listed);
            case Input.Changed changed -> changed.events().forEach(this::takeIn);
            case Input.Led led -> {
                term = led.term();
                selection.reportSoon(now);
                quotaReports.everything();
                underWay.clear();
                workloads.opinions().forgetQuestions();
                retries.clear();
                doubts.everything();
            }
            case Input.Woke woke -> {}
            case Input.Answered answered -> takeIn(answered, now);
            case Input.Opined opined -> {
                workloads.opinions().take(opined, now);
                doubts.addAll(List.of(opined.placement()));
            }
            case Input.Failed failed -> decideLater(failed.placement(), now);
        }
    }

    private void takeInAll(Input.Listed listed) {
        mirror.clear(listed.revision());
        workloads.clear();
        underWay.clear();
        decisions.clear();
        selection.clear();
        expiring.clear();
        for (StoredObject object : listed.objects()) {
            mirror.put(object);
            workloads.note(object);
            expiring.note(object);
        }
        doubts.startOver();
    }

    private void takeIn(WatchEvent event) {
        if (!mirror.take(event)) {
            return;
        }
        ResourceKey key = event.object().key();
        workloads.note(event.object());
        expiring.note(event.object());
        quotaReports.note(key.type());
        Triggers.Reach reach = doubts.take(event);
        if (reach == Triggers.Reach.EVERYTHING || reach == Triggers.Reach.NAMESPACE) {
            selection.reportLater();
        }
        if (event.type() == WatchEvent.Type.DELETED) {
            forgetOnFollower(
                    key.type().equals(ResourceType.PLACEMENTS)
                            ? key
                            : Workloads.placementOf(event.object()));
        }
        if (underWay.isIn(key, mirror.placement(key))) {
            underWay.remove(key);
        }
    }

    private void takeIn(Input.Answered answered, Instant now) {
        ResourceKey key = answered.effect().commit().key();
        switch (answered.outcome()) {
            case PlanCommitter.Committed committed -> {
                retries.done(key);
                // The watch event can arrive before the commit result, so the in-flight entry may
                // already belong to the next decision.
                if (underWay.contains(key)
                        && mirror.get(key)
                                .filter(object -> !committed.revision().isAfter(object.revision()))
                                .isPresent()
                        && underWay.isIn(
                                key,
                                Optional.of(
                                        Placement.read(answered.effect().commit().placement())))) {
                    underWay.remove(key);
                }
            }
            case PlanCommitter.Refused refused -> decideLater(key, now);
            case PlanCommitter.OverQuota over -> decideLater(key, now);
            case PlanCommitter.Stale stale -> decideLater(key, now);
        }
    }

    /**
     * A follower does not drain its work queue, which would otherwise keep every name ever used.
     */
    private void forgetOnFollower(ResourceKey placement) {
        if (term.isEmpty() && workloads.known(placement).isEmpty()) {
            doubts.remove(placement);
        }
    }

    private void decideLater(ResourceKey placement, Instant now) {
        boolean owes = underWay.givesUp(placement, mirror.placement(placement));
        underWay.remove(placement);
        retries.later(placement, owes, now);
    }

    /**
 * Returns the event to record if the input reports a successful commit.
 */
    private static Optional<Effect> told(Input input) {
        return input instanceof Input.Answered answered
                        && answered.outcome() instanceof PlanCommitter.Committed
                ? Optional.of(answered.effect().news())
                : Optional.empty();
    }

    /**
 * Schedules the next batch and appends its effects. Returns true if another batch can start immediately.
 */
    private boolean decideBatch(
            Term leader, PolicyMatcher matcher, Instant now, List<Effect> effects) {
        int room = MOST_UNDER_WAY - underWay.size();
        List<ResourceKey> taken = doubts.next(room);
        Selection.Sorted sorted = selection.sort(taken, matcher, now);
        List<ResourceKey> mates = decisions.mates(sorted.selected());
        mates.forEach(doubts::remove);
        sorted.add(selection.sort(mates, matcher, now));
        sorted.dropped().forEach(decisions::forget);
        sorted.stopped().forEach(key -> decisions.stop(key, leader, now).ifPresent(effects::add));
        if (mirror.adoptable().isIncomplete()) {
            sorted.selected().keySet().removeIf(key -> mirror.placement(key).isEmpty());
        }
        Set<ResourceKey> awaitingPlugins = new HashSet<>(sorted.selected().keySet());
        effects.addAll(questions(sorted.selected(), now));
        awaitingPlugins.removeAll(sorted.selected().keySet());
        List<Effect.Commit> commits = decisions.decide(sorted.selected(), leader, now);
        effects.addAll(sorted.effects());
        effects.addAll(commits);
        for (ResourceKey key : taken) {
            if (setAside.contains(key) && !awaitingPlugins.contains(key)) {
                if (workloads.readManifestIfUnknown(key)) {
                    // A workload of higher priority may already wait for this capacity.
                    doubts.addAll(mirror.unplaced());
                    doubts.addAll(underWay.keys());
                }
                decisions.evictFromDrained(key, leader, now).ifPresent(effects::add);
            }
        }
        if (!commits.isEmpty()) {
            doubts.addAll(decisions.waiting());
        }
        boolean full = underWay.size() >= MOST_UNDER_WAY;
        return !full && doubts.hasReady();
    }

    /**
 * Returns the plugin calls that a batch needs, and removes the workloads that await a response from it. The response queues them again.
 */
    private List<Effect> questions(Map<ResourceKey, Workloads.Selected> selected, Instant now) {
        Opinions opinions = workloads.opinions();
        List<Effect> questions = new ArrayList<>();
        selected.forEach((key, one) -> questions.addAll(opinions.missing(key, one, mirror, now)));
        selected.entrySet().removeIf(entry -> opinions.isAwaited(entry.getKey(), entry.getValue()));
        return questions;
    }

    /**
 * Returns the time that a placement may stay on an unreachable member. Must be cheap: every step calls it for each such placement, outside the fair queue.
 */
    private Optional<Duration> tolerated(ResourceKey key, PolicyMatcher matcher) {
        return mirror.placement(key)
                .flatMap(matcher::policyOf)
                .flatMap(policy -> policy.spec().unreachableLimit());
    }
}
