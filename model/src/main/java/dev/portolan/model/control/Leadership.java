package dev.portolan.model.control;

import java.util.Optional;

/**
 * The Raft leadership status of this control node, for loops that run only on the leader.
 * Thread-safe.
 */
public interface Leadership {
    /**
     * Returns the current term if this node is the leader and has applied all entries of earlier
     * terms; otherwise empty. The result may be stale at once, so outgoing writes must include the
     * term, and their receivers must reject lower terms.
     */
    Optional<Term> leaderTerm();

    /** Calls {@code listener} after each change of {@link #leaderTerm()}, one call at a time. */
    void onChange(Runnable listener);

    /** Returns a stub that is always the leader in {@code term}, for work that every node does. */
    static Leadership always(Term term) {
        return new Leadership() {
            @Override
            public Optional<Term> leaderTerm() {
                return Optional.of(term);
            }

            @Override
            public void onChange(Runnable listener) {
                // Leadership never changes, so the listener is never called.
            }
        };
    }
}
