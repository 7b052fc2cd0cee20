package dev.portolan.chaos.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The sequential model of an append-only list. Each element is appended at most once, so a read
 * reveals the order of all earlier appends.
 */
public final class AppendOnlyListModel
        implements SequentialModel<List<String>, AppendOnlyListModel.Action> {
    /** An operation on the list, with its result. */
    public sealed interface Action {
        /** Appends an element. */
        record Append(String element) implements Action {}

        /** Reads all elements. */
        record Read(List<String> observed) implements Action {
            public Read {
                observed = List.copyOf(observed);
            }
        }
    }

    @Override
    public List<String> initialState() {
        return List.of();
    }

    @Override
    public Optional<List<String>> step(List<String> state, Action action) {
        return switch (action) {
            case Action.Append(String element) -> {
                List<String> appended = new ArrayList<>(state);
                appended.add(element);
                yield Optional.of(List.copyOf(appended));
            }
            case Action.Read(List<String> observed) ->
                    state.equals(observed) ? Optional.of(state) : Optional.empty();
        };
    }
}
