package dev.portolan.chaos.simulation;

import dev.portolan.control.store.state.CommandRequest;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RequestId;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.control.store.state.StateTransition;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The real state machine without Raft, with optional duplication of requests. Every change is
 * traced and passed to the invariant checks before listeners see it.
 */
final class SimulatedStore {
    private static final int HISTORY_CHANGES = 200_000;
    private static final int REPEATED_ONE_IN = 4;

    private final SimulationClock clock;
    private final SimulationTrace trace;
    private final FaultTrigger faultTrigger;
    private final RandomGenerator random;
    private final boolean checkCapacity;
    private final List<Consumer<List<WatchEvent>>> listeners = new ArrayList<>();
    private final Consumer<Change> invariantCheck;
    private FederationState state =
            FederationState.empty(RetentionLimits.INITIAL.withHistoryChanges(HISTORY_CHANGES));
    private final String session;
    private long sequence;

    /** A change of one object, and the state after the command that caused it. */
    record Change(WatchEvent event, FederationState after) {}

    /**
     * Creates an empty store.
     *
     * @param checkCapacity whether commits are checked against capacity; false makes the store
     *     faulty on purpose
     */
    SimulatedStore(
            SimulationClock clock,
            SimulationTrace trace,
            FaultTrigger faultTrigger,
            RandomGenerator random,
            boolean checkCapacity,
            Consumer<Change> invariantCheck) {
        this.clock = clock;
        this.trace = trace;
        this.faultTrigger = faultTrigger;
        this.random = random;
        this.checkCapacity = checkCapacity;
        this.invariantCheck = invariantCheck;
        StateTransition opened = state.apply(new StoreCommand.OpenSession("simulation"));
        this.state = opened.next();
        this.session = ((StoreResult.SessionOpened) opened.result()).client();
    }

    FederationState state() {
        return state;
    }

    void onEvents(Consumer<List<WatchEvent>> listener) {
        listeners.add(listener);
    }

    void beginTerm(Term term) {
        apply(new StoreCommand.BeginTerm(term));
    }

    WriteOutcome write(Write write) {
        return ((StoreResult.WriteResult) apply(new StoreCommand.Transact(List.of(write))))
                .outcome();
    }

    /** Creates or replaces an object, whatever its revision. */
    void put(ResourceKey key, Document content) {
        write(
                state.get(key).isPresent()
                        ? new Write.Update(key, content, Optional.empty())
                        : Write.create(key, content));
    }

    PlanCommitter.Outcome commit(PlanCommitter.Commit commit) {
        if (!checkCapacity) {
            put(commit.key(), commit.placement());
            return new PlanCommitter.Committed(state.revision());
        }
        return ((StoreResult.PlanResult) apply(new StoreCommand.CommitPlan(commit))).outcome();
    }

    private StoreResult apply(StoreCommand command) {
        CommandRequest request = new CommandRequest(new RequestId(session, ++sequence), command);
        StoreResult result = apply(request);
        if (faultTrigger.fires(SimulatedFault.REQUESTS_REPEATED, REPEATED_ONE_IN)) {
            clock.scheduleAfter(Duration.ofMillis(random.nextInt(2_000)), () -> apply(request));
        }
        return result;
    }

    private StoreResult apply(CommandRequest request) {
        StateTransition stateTransition = state.apply(request);
        state = stateTransition.next();
        for (WatchEvent event : stateTransition.events()) {
            trace.add(describe(event));
            invariantCheck.accept(new Change(event, state));
        }
        if (!stateTransition.events().isEmpty()) {
            listeners.forEach(listener -> listener.accept(stateTransition.events()));
        }
        return stateTransition.result();
    }

    private static String describe(WatchEvent event) {
        Document content = event.object().content();
        String prefix = event.revision() + " " + event.type() + " " + event.object().key();
        return event.object().key().type().equals(ResourceType.PLACEMENTS)
                ? prefix
                        + " "
                        + content.at("spec", "clusters")
                        + " unplaced="
                        + content.at("status", "unplaced")
                        + " \""
                        + content.text("status", "reason")
                        + "\""
                : prefix;
    }
}
