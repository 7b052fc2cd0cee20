package dev.portolan.chaos.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The sequential model of an append-only list. Each element is appended at most once, so a read reveals the order of all earlier appends.
 */
public final class AppendedList implements Model<List<String>, AppendedList.Action> {
    /**
 * An operation on the list, with its result.
 */
    public sealed interface Action {
        /**
 * Appends an element.
 */
        record Append(String element) implements Action {}

        /**
 * Reads all elements.
 */
        record Read(List<String> found) implements Action {
            public Read {
                found = List.copyOf(found);
            }
        }
    }

    @Override
    public List<String> initial() {
        return List.of();
    }

    @Override
    public Optional<List<String>> step(List<String> state, Action action) {
        return switch (action) {
            case Action.Append(String element) -> {
                List<String> longer = new ArrayList<>(state);
                longer.add(element);
                yield Optional.of(List.copyOf(longer));
            }
            case Action.Read(List<String> found) ->
                    state.equals(found) ? Optional.of(state) : Optional.empty();
        };
    }
}
