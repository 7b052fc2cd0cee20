package dev.portolan.chaos.history;

import java.util.Optional;

/**
 * The sequential specification of an object, against which concurrent histories are checked.
 * Implementations are pure, and states are values with equality.
 *
 * @param <S> the object's state
 * @param <A> an operation together with its observed result
 */
public interface SequentialModel<S, A> {
    /** Returns the state before the first action. */
    S initialState();

    /**
     * Returns the state after the action, or empty if the action's result is impossible in the
     * given state.
     */
    Optional<S> step(S state, A action);
}
