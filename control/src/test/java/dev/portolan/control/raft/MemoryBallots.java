package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * An in-memory term and vote that survive the simulated restart of a {@link Raft} node.
 */
final class MemoryBallots implements BallotBox {
    private final BiConsumer<Long, Optional<NodeName>> listener;
    private long term;
    private Optional<NodeName> vote = Optional.empty();
    private long termBefore;
    private Optional<NodeName> voteBefore = Optional.empty();

    MemoryBallots(BiConsumer<Long, Optional<NodeName>> listener) {
        this.listener = listener;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public Optional<NodeName> vote() {
        return vote;
    }

    @Override
    public void record(long term, Optional<NodeName> vote) {
        termBefore = this.term;
        voteBefore = this.vote;
        this.term = term;
        this.vote = vote;
        listener.accept(term, vote);
    }

    /**
 * Reverts the last save, as if it had not been synced.
 */
    void forget() {
        term = termBefore;
        vote = voteBefore;
    }
}
