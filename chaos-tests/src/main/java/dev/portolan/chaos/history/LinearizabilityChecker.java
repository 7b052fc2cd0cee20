package dev.portolan.chaos.history;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether the history of one object is linearizable. An operation whose response was lost
 * may take effect at any time after its invocation, or never. The search is bounded; a history that
 * exceeds the bound is {@link LinearizabilityVerdict.Undecided}, which is not a pass.
 *
 * @param <S> the model's state type
 * @param <A> the model's action type
 */
public final class LinearizabilityChecker<S, A> {
    /** Enough for a thousand operations of ten clients, in less than 200 MB. */
    public static final long DEFAULT_MAX_CONFIGURATIONS = 500_000;

    private final SequentialModel<S, A> model;
    private final long maxConfigurations;

    /**
     * Creates a checker.
     *
     * @param maxConfigurations the maximum number of pairs of linearized operations and state to
     *     visit
     */
    public LinearizabilityChecker(SequentialModel<S, A> model, long maxConfigurations) {
        this.model = model;
        this.maxConfigurations = maxConfigurations;
    }

    public LinearizabilityChecker(SequentialModel<S, A> model) {
        this(model, DEFAULT_MAX_CONFIGURATIONS);
    }

    public LinearizabilityVerdict check(List<ClientOperation<A>> history) {
        return new Search(history).run();
    }

    /** A node of the search: the operations linearized so far and the resulting state. */
    private record Configuration(BitSet linearized, Object state) {}

    private record Choice<S>(HistoryEventList.Event call, S previousState) {}

    /** A depth-first search for a linearization. Each instance runs once. */
    private final class Search {
        private final List<ClientOperation<A>> history;
        private final HistoryEventList events;
        private final BitSet linearized;
        private final Set<Configuration> visited = new HashSet<>();
        private final Deque<Choice<S>> choices = new ArrayDeque<>();
        private S state = model.initialState();
        private int linearizablePrefix;
        private int failingOperation = -1;

        Search(List<ClientOperation<A>> history) {
            this.history = history;
            this.events = HistoryEventList.of(history);
            this.linearized = new BitSet(history.size());
        }

        LinearizabilityVerdict run() {
            HistoryEventList.Event event = events.first();
            while (events.hasReturns()) {
                if (visited.size() >= maxConfigurations) {
                    return new LinearizabilityVerdict.Undecided(visited.size());
                }
                if (event.isCall()) {
                    event = tryLinearize(event) ? events.first() : event.next();
                    continue;
                }
                // Dead end: this operation returned without being linearized, and all earlier calls
                // were tried.
                recordDeadEnd(event);
                if (choices.isEmpty()) {
                    return new LinearizabilityVerdict.NotLinearizable(
                            linearizablePrefix, history.get(failingOperation));
                }
                event = backtrack().next();
            }
            return new LinearizabilityVerdict.Linearizable();
        }

        private boolean tryLinearize(HistoryEventList.Event call) {
            Optional<S> nextState = model.step(state, history.get(call.operationIndex()).action());
            if (nextState.isEmpty()) {
                return false;
            }
            linearized.set(call.operationIndex());
            if (!visited.add(new Configuration((BitSet) linearized.clone(), nextState.get()))) {
                linearized.clear(call.operationIndex());
                return false;
            }
            choices.push(new Choice<>(call, state));
            state = nextState.get();
            events.lift(call);
            return true;
        }

        private HistoryEventList.Event backtrack() {
            Choice<S> last = choices.pop();
            state = last.previousState();
            linearized.clear(last.call().operationIndex());
            events.unlift(last.call());
            return last.call();
        }

        private void recordDeadEnd(HistoryEventList.Event returnEvent) {
            if (failingOperation < 0 || returnEvent.rank() > linearizablePrefix) {
                linearizablePrefix = returnEvent.rank();
                failingOperation = returnEvent.operationIndex();
            }
        }
    }
}
