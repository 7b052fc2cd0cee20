package dev.portolan.scheduler.loop.whatif;

import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.StateTransition;
import dev.portolan.control.state.StoreCommand;
import dev.portolan.control.state.StoreResult;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PluginResponse;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.loop.SchedulingLoop;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;
import dev.portolan.scheduler.loop.step.SchedulingStep;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the scheduling loop on a private copy of the state, in virtual time, for what-if queries and
 * tests. Effects are applied synchronously by the real state machine; plugins are not called.
 * Methods throw {@link IllegalStateException} if the loop does not converge. Not thread-safe.
 */
public final class LoopSimulation {
    /**
     * The number of steps that one input may cause, in addition to an allowance for each stored
     * object.
     */
    private static final int BASE_STEP_LIMIT = 1_000;

    private static final int STEP_LIMIT_PER_OBJECT = 10;

    private final SchedulingLoop loop;
    private final Consumer<SchedulingEffect.RecordEvent> eventListener;
    private FederationState state;
    private Instant now;
    private Optional<Instant> wakeAt = Optional.empty();
    private int commitCount;
    private int writeCount;

    /**
     * Starts the loop as a newly elected leader and runs it until it is idle.
     *
     * @param eventListener receives the Kubernetes events that the loop would record
     */
    public LoopSimulation(
            PlacementDecider decider,
            FederationState state,
            Instant now,
            Consumer<SchedulingEffect.RecordEvent> eventListener) {
        this.loop = new SchedulingLoop(decider);
        this.eventListener = eventListener;
        this.state = state;
        this.now = now;
        List<StoredObject> objects = new ArrayList<>();
        state.types().forEach(type -> objects.addAll(state.list(type, Namespace.NONE)));
        runUntilIdle(new SchedulingInput.Listed(state.revision(), objects));
        runUntilIdle(
                new SchedulingInput.LeadershipChanged(
                        Optional.of(new Term(state.term().value() + 1))));
    }

    public FederationState state() {
        return state;
    }

    public Instant now() {
        return now;
    }

    /** Returns the number of decisions that were committed. */
    public int commitCount() {
        return commitCount;
    }

    /** Returns the number of object changes that the loop has made, including commits. */
    public int writeCount() {
        return writeCount;
    }

    /** Applies a client's transaction and lets the loop react. */
    public void write(List<Write> transaction) {
        writeAll(List.of(current -> transaction));
    }

    /**
     * Applies several transactions, each computed from the state after the previous one. The loop
     * then sees all of them in one step.
     */
    void writeAll(List<Function<FederationState, List<Write>>> changes) {
        List<WatchEvent> events = new ArrayList<>();
        for (Function<FederationState, List<Write>> change : changes) {
            StateTransition stateTransition =
                    state.apply(new StoreCommand.Transact(change.apply(state)));
            state = stateTransition.next();
            events.addAll(stateTransition.events());
        }
        if (!events.isEmpty()) {
            runUntilIdle(new SchedulingInput.Changed(events));
        }
    }

    /** Advances virtual time, and wakes the loop at each time that it requests. */
    public void advanceTime(Duration duration) {
        Instant end = now.plus(duration);
        for (int i = 0; wakeAt.isPresent() && !wakeAt.get().isAfter(end); i++) {
            checkStepLimit(i, "wake-ups within " + duration);
            now = wakeAt.get().isAfter(now) ? wakeAt.get() : now;
            runUntilIdle(new SchedulingInput.TimerFired());
        }
        now = end;
    }

    public PlacementPreview.Result preview(Document manifest) {
        return loop.preview(manifest, now);
    }

    /** Delivers an input, then executes effects and feeds back their results until none remain. */
    public void runUntilIdle(SchedulingInput first) {
        ArrayDeque<SchedulingInput> inputs = new ArrayDeque<>(List.of(first));
        for (int i = 0; !inputs.isEmpty(); i++) {
            checkStepLimit(i, "steps after " + first.getClass().getSimpleName());
            SchedulingStep step = loop.step(List.of(inputs.remove()), now);
            wakeAt = step.wakeAt();
            for (SchedulingEffect effect : step.effects()) {
                inputs.addAll(execute(effect));
            }
            if (inputs.isEmpty() && wakeAt.equals(Optional.of(now))) {
                inputs.add(new SchedulingInput.TimerFired());
            }
        }
    }

    private void checkStepLimit(int count, String description) {
        if (count > BASE_STEP_LIMIT + STEP_LIMIT_PER_OBJECT * state.size()) {
            throw new IllegalStateException(
                    "the scheduling loop did not converge: " + count + " " + description);
        }
    }

    private List<SchedulingInput> execute(SchedulingEffect effect) {
        return switch (effect) {
            case SchedulingEffect.Commit commit -> {
                StateTransition stateTransition =
                        apply(new StoreCommand.CommitPlan(commit.commit()));
                commitCount += stateTransition.events().size();
                StoreResult.PlanResult planResult =
                        (StoreResult.PlanResult) stateTransition.result();
                yield inputs(
                        stateTransition.events(),
                        new SchedulingInput.CommitCompleted(commit, planResult.outcome()));
            }
            case SchedulingEffect.Delete deletion ->
                    inputs(transact(Write.delete(deletion.key(), deletion.expectedRevision())));
            case SchedulingEffect.WriteStatus status ->
                    inputs(
                            transact(
                                    Write.update(
                                            status.key(),
                                            status.content(),
                                            status.expectedRevision())));
            case SchedulingEffect.CallPlugin call ->
                    List.of(
                            new SchedulingInput.PluginResponded(
                                    call.placement(),
                                    call.template().revision(),
                                    PluginResponse.failed(
                                            call.plugin().name(),
                                            now,
                                            "plugins are not called for what-if queries")));
            case SchedulingEffect.RecordEvent event -> {
                eventListener.accept(event);
                yield List.of();
            }
        };
    }

    private List<WatchEvent> transact(Write write) {
        return apply(new StoreCommand.Transact(List.of(write))).events();
    }

    private StateTransition apply(StoreCommand command) {
        StateTransition stateTransition = state.apply(command);
        state = stateTransition.next();
        writeCount += stateTransition.events().size();
        return stateTransition;
    }

    private static List<SchedulingInput> inputs(
            List<WatchEvent> events, SchedulingInput... others) {
        List<SchedulingInput> inputs = new ArrayList<>();
        if (!events.isEmpty()) {
            inputs.add(new SchedulingInput.Changed(events));
        }
        inputs.addAll(List.of(others));
        return inputs;
    }
}
