package dev.portolan.scheduler.loop.whatif;

import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PluginResponse;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.resource.Document;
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
    private StoreState state;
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
            StoreState state,
            Instant now,
            Consumer<SchedulingEffect.RecordEvent> eventListener) {
        this(new SchedulingLoop(decider), state, now, eventListener);
    }

    LoopSimulation(
            SchedulingLoop loop,
            StoreState state,
            Instant now,
            Consumer<SchedulingEffect.RecordEvent> eventListener) {
        this.loop = loop;
        this.eventListener = eventListener;
        this.state = state;
        this.now = now;
        runUntilIdle(new SchedulingInput.Listed(state.revision(), state.listAll()));
        runUntilIdle(
                new SchedulingInput.LeadershipChanged(
                        Optional.of(new Term(state.term().value() + 1))));
    }

    public StoreState state() {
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
    void writeAll(List<Function<StoreState, List<Write>>> changes) {
        List<WatchEvent> events = new ArrayList<>();
        for (Function<StoreState, List<Write>> change : changes) {
            List<Write> transaction = change.apply(state);
            if (!transaction.isEmpty()) {
                var applied = state.dryRun(transaction);
                state = applied.next();
                events.addAll(applied.events());
            }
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
                var applied = state.dryRun(commit.commit());
                commitCount += applied.events().isEmpty() ? 0 : 1;
                yield inputs(
                        advanceTo(applied),
                        new SchedulingInput.CommitCompleted(commit, applied.outcome()));
            }
            case SchedulingEffect.Delete deletion ->
                    inputs(transact(Write.delete(deletion.key(), deletion.expectedRevision())));
            case SchedulingEffect.WriteStatus status -> {
                var update =
                        Write.update(status.key(), status.content(), status.expectedRevision());
                yield inputs(transact(update));
            }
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
        return advanceTo(state.dryRun(List.of(write)));
    }

    private List<WatchEvent> advanceTo(StoreState.DryRun<?> applied) {
        state = applied.next();
        writeCount += applied.events().size();
        return applied.events();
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
