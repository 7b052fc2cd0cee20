package dev.portolan.chaos.simulation;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementPluginClient;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.scheduler.loop.SchedulingLoop;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;
import dev.portolan.scheduler.loop.step.SchedulingStep;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Drives one leader's scheduling loop in virtual time. The loop does no I/O: it returns effects,
 * such as commits, which this class executes and whose results it feeds back. Watch events arrive
 * in order but delayed, and effects take time. As with the production driver, the loop waits while
 * its effects are in flight.
 */
final class SimulatedLeader {
    private static final int REFUSED_ONE_IN = 6;
    private static final int LOST_ONE_IN = 8;
    private static final int LATE_ONE_IN = 5;
    private static final int REPEATED_ONE_IN = 5;

    private final SimulationClock clock;
    private final SimulatedStore store;
    private final FaultTrigger faultTrigger;
    private final RandomGenerator random;
    private final SchedulingLoop loop;
    private final Term term;

    private final ArrayDeque<SchedulingInput> pendingInputs = new ArrayDeque<>();
    private final ArrayDeque<WatchEvent> pendingEvents = new ArrayDeque<>();
    private Instant lastArrival;
    private Optional<Instant> wakeAt = Optional.empty();
    private boolean effectsInFlight;
    private boolean killed;

    SimulatedLeader(
            SimulationClock clock,
            SimulatedStore store,
            FaultTrigger faultTrigger,
            RandomGenerator random,
            PlacementDecider decider,
            Term term) {
        this.clock = clock;
        this.store = store;
        this.faultTrigger = faultTrigger;
        this.random = random;
        this.loop = new SchedulingLoop(decider);
        this.term = term;
        this.lastArrival = clock.now();
    }

    /** Begins the term and starts the loop from the stored state. */
    void start() {
        store.beginTerm(term);
        FederationState state = store.state();
        List<StoredObject> objects = new ArrayList<>();
        state.types().forEach(type -> objects.addAll(state.list(type, Namespace.NONE)));
        pendingInputs.add(new SchedulingInput.Listed(state.revision(), objects));
        pendingInputs.add(new SchedulingInput.LeadershipChanged(Optional.of(term)));
        store.onEvents(this::scheduleDelivery);
        runLoop();
    }

    /** Stops the loop. Requests that are already in flight still reach the store. */
    void kill() {
        killed = true;
    }

    private void scheduleDelivery(List<WatchEvent> events) {
        if (killed) {
            return;
        }
        int delayMillis =
                faultTrigger.fires(SimulatedFault.DELIVERY_LATE, LATE_ONE_IN)
                        ? random.nextInt(3_000)
                        : random.nextInt(10);
        Instant time = clock.now().plusMillis(delayMillis);
        lastArrival = time.isAfter(lastArrival) ? time : lastArrival;
        clock.scheduleAt(lastArrival, () -> deliver(events));
        if (faultTrigger.fires(SimulatedFault.DELIVERY_REPEATED, REPEATED_ONE_IN)) {
            clock.scheduleAt(lastArrival.plusMillis(random.nextInt(1_000)), () -> deliver(events));
        }
    }

    private void deliver(List<WatchEvent> events) {
        pendingEvents.addAll(events);
        runLoop();
    }

    private void runLoop() {
        while (!killed && !effectsInFlight) {
            SchedulingInput next = nextInput();
            if (next == null) {
                return;
            }
            SchedulingStep step = loop.step(List.of(next), clock.now());
            wakeAt = step.wakeAt();
            wakeAt.filter(time -> time.isAfter(clock.now()))
                    .ifPresent(time -> clock.scheduleAt(time, this::runLoop));
            if (!step.effects().isEmpty()) {
                execute(step.effects());
            }
        }
    }

    private @Nullable SchedulingInput nextInput() {
        if (!pendingInputs.isEmpty()) {
            return pendingInputs.remove();
        }
        if (!pendingEvents.isEmpty()) {
            List<WatchEvent> events = List.copyOf(pendingEvents);
            pendingEvents.clear();
            return new SchedulingInput.Changed(events);
        }
        return wakeAt.filter(time -> !time.isAfter(clock.now())).isPresent()
                ? new SchedulingInput.TimerFired()
                : null;
    }

    private void execute(List<SchedulingEffect> effects) {
        effectsInFlight = true;
        Duration maxDelay = Duration.ZERO;
        for (SchedulingEffect effect : effects) {
            Duration delay = Duration.ofMillis(1 + random.nextInt(40));
            maxDelay = delay.compareTo(maxDelay) > 0 ? delay : maxDelay;
            clock.scheduleAfter(delay, () -> execute(effect).ifPresent(pendingInputs::add));
        }
        clock.scheduleAfter(
                maxDelay.plusMillis(1),
                () -> {
                    effectsInFlight = false;
                    runLoop();
                });
    }

    private Optional<SchedulingInput> execute(SchedulingEffect effect) {
        return switch (effect) {
            case SchedulingEffect.Commit commit -> Optional.of(commit(commit));
            case SchedulingEffect.Delete delete -> remove(delete);
            case SchedulingEffect.WriteStatus status -> {
                store.write(
                        Write.update(status.key(), status.content(), status.expectedRevision()));
                yield Optional.empty();
            }
            case SchedulingEffect.CallPlugin pluginCall ->
                    Optional.of(
                            new SchedulingInput.PluginResponded(
                                    pluginCall.placement(),
                                    pluginCall.template().revision(),
                                    PlacementPluginClient.none()
                                            .call(
                                                    pluginCall.plugin(),
                                                    pluginCall.template().content(),
                                                    pluginCall.clusters(),
                                                    clock.now())));
            case SchedulingEffect.RecordEvent event -> Optional.empty();
        };
    }

    private SchedulingInput commit(SchedulingEffect.Commit effect) {
        if (faultTrigger.fires(SimulatedFault.COMMITS_REFUSED, REFUSED_ONE_IN)) {
            return new SchedulingInput.CommitCompleted(
                    effect, new PlanCommitter.Refused(List.of()));
        }
        boolean lost = faultTrigger.fires(SimulatedFault.RESPONSES_LOST, LOST_ONE_IN);
        if (lost && random.nextBoolean()) {
            return new SchedulingInput.WriteFailed(effect.commit().key(), "the request was lost");
        }
        PlanCommitter.Outcome outcome = store.commit(effect.commit());
        return lost
                ? new SchedulingInput.WriteFailed(effect.commit().key(), "the response was lost")
                : new SchedulingInput.CommitCompleted(effect, outcome);
    }

    private Optional<SchedulingInput> remove(SchedulingEffect.Delete delete) {
        WriteOutcome outcome = store.write(Write.delete(delete.key(), delete.expectedRevision()));
        return outcome instanceof WriteOutcome.Conflict
                ? Optional.of(
                        new SchedulingInput.WriteFailed(
                                delete.key(), "the placement was modified concurrently"))
                : Optional.empty();
    }
}
