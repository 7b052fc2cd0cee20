package dev.portolan.chaos.history;

import java.util.Optional;

/**
 * The sequential model of a register with read, write and compare-and-set. The state is empty until
 * the first write.
 */
public final class RegisterModel
        implements SequentialModel<Optional<String>, RegisterModel.Action> {
    /** An operation on the register, with its result. */
    public sealed interface Action {
        /** Writes a value unconditionally. */
        record Write(String value) implements Action {}

        /** Reads the value, which is empty if the register was never written. */
        record Read(Optional<String> observed) implements Action {}

        /**
         * Writes a value if the register holds {@code expected}.
         *
         * @param swapped the reported result; true if the response was lost
         */
        record CompareAndSet(Optional<String> expected, String value, boolean swapped)
                implements Action {}
    }

    @Override
    public Optional<String> initialState() {
        return Optional.empty();
    }

    @Override
    public Optional<Optional<String>> step(Optional<String> state, Action action) {
        return switch (action) {
            case Action.Write(String value) -> Optional.of(Optional.of(value));
            case Action.Read(Optional<String> observed) ->
                    state.equals(observed) ? Optional.of(state) : Optional.empty();
            case Action.CompareAndSet(Optional<String> expected, String value, boolean swapped) -> {
                if (state.equals(expected) != swapped) {
                    yield Optional.empty();
                }
                yield Optional.of(swapped ? Optional.of(value) : state);
            }
        };
    }
}
