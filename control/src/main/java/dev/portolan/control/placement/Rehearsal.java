package dev.portolan.control.placement;

import dev.portolan.control.state.Applied;
import dev.portolan.control.state.Command;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.Result;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PluginOpinion;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the scheduling loop on a private copy of the state, in virtual time, for what-if queries and tests. Effects are applied synchronously by the real state machine; plugins are not called. Methods throw {@link IllegalStateException} if the loop does not converge. Not thread-safe.
 */
final class Rehearsal {
    /**
 * The number of steps that one input may cause, in addition to an allowance for each stored object.
 */
    private static final int MOST_STEPS = 1_000;

    private static final int STEPS_FOR_EACH = 10;

    private final PlacementLoop loop;
    private final Consumer<Effect.Tell> audience;
    private FederationState state;
    private Instant now;
    private Optional<Instant> wakeAt = Optional.empty();
    private int commits;
    private int writes;

    /**
 * Starts the loop as a newly elected leader and runs it until it is idle.
 * @param audience receives the Kubernetes events that the loop would record
 */
    Rehearsal(
            PlacementDecider decider,
            FederationState state,
            Instant now,
            Consumer<Effect.Tell> audience) {
        this.loop = new PlacementLoop(decider);
        this.audience = audience;
        this.state = state;
        this.now = now;
        List<StoredObject> objects = new ArrayList<>();
        state.types().forEach(type -> objects.addAll(state.list(type, Namespace.NONE)));
        run(new Input.Listed(state.revision(), objects));
        run(new Input.Led(Optional.of(new Term(state.term().value() + 1))));
    }

    FederationState state() {
        return state;
    }

    Instant now() {
        return now;
    }

    /**
 * Returns the number of decisions that were committed.
 */
    int commits() {
        return commits;
    }

    /**
 * Returns the number of object changes that the loop has made, including commits.
 */
    int writes() {
        return writes;
    }

    /**
 * Applies a client's transaction and lets the loop react.
 */
    void write(List<Write> transaction) {
        change(List.of(now -> transaction));
    }

    /**
 * Applies several transactions, each computed from the state after the previous one. The loop then sees all of them in one step.
 */
    void change(List<Function<FederationState, List<Write>>> changes) {
        List<WatchEvent> events = new ArrayList<>();
        for (Function<FederationState, List<Write>> change : changes) {
            Applied applied = state.apply(new Command.Transact(change.apply(state)));
            state = applied.next();
            events.addAll(applied.events());
        }
        if (!events.isEmpty()) {
            run(new Input.Changed(events));
        }
    }

    /**
 * Advances virtual time, and wakes the loop at each time that it requests.
 */
    void pass(Duration duration) {
        Instant end = now.plus(duration);
        for (int i = 0; wakeAt.isPresent() && !wakeAt.get().isAfter(end); i++) {
            check(i, "wake-ups within " + duration);
            now = wakeAt.get().isAfter(now) ? wakeAt.get() : now;
            run(new Input.Woke());
        }
        now = end;
    }

    PlacementPreview.Answer preview(Document manifest) {
        return loop.preview(manifest, now);
    }

    /**
 * Delivers an input, then executes effects and feeds back their results until none remain.
 */
    void run(Input first) {
        ArrayDeque<Input> inputs = new ArrayDeque<>(List.of(first));
        for (int i = 0; !inputs.isEmpty(); i++) {
            check(i, "steps after " + first.getClass().getSimpleName());
            Step step = loop.step(List.of(inputs.remove()), now);
            wakeAt = step.wakeAt();
            for (Effect effect : step.effects()) {
                inputs.addAll(carryOut(effect));
            }
            if (inputs.isEmpty() && wakeAt.equals(Optional.of(now))) {
                inputs.add(new Input.Woke());
            }
        }
    }

    private void check(int count, String what) {
        if (count > MOST_STEPS + STEPS_FOR_EACH * state.size()) {
            throw new IllegalStateException("the scheduling loop did not converge: " + count + " " + what);
        }
    }

    private List<Input> carryOut(Effect effect) {
        return switch (effect) {
            case Effect.Commit commit -> {
                Applied applied = advance(new Command.CommitPlan(commit.commit()));
                commits += applied.events().size();
                Result.Planned planned = (Result.Planned) applied.result();
                yield inputs(applied.events(), new Input.Answered(commit, planned.outcome()));
            }
            case Effect.Remove remove ->
                    inputs(transact(Write.delete(remove.placement(), remove.expected())));
            case Effect.WriteStatus status ->
                    inputs(
                            transact(
                                    Write.update(
                                            status.policy(), status.content(), status.expected())));
            case Effect.Ask ask ->
                    List.of(
                            new Input.Opined(
                                    ask.placement(),
                                    ask.template().revision(),
                                    PluginOpinion.none(
                                            ask.plugin().name(),
                                            now,
                                            "plugins are not called for what-if queries")));
            case Effect.Tell tell -> {
                audience.accept(tell);
                yield List.of();
            }
        };
    }

    private List<WatchEvent> transact(Write write) {
        return advance(new Command.Transact(List.of(write))).events();
    }

    private Applied advance(Command command) {
        Applied applied = state.apply(command);
        state = applied.next();
        writes += applied.events().size();
        return applied;
    }

    private static List<Input> inputs(List<WatchEvent> events, Input... others) {
        List<Input> inputs = new ArrayList<>();
        if (!events.isEmpty()) {
            inputs.add(new Input.Changed(events));
        }
        inputs.addAll(List.of(others));
        return inputs;
    }
}
