package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Optional;
import java.util.function.BiConsumer;

/** An in-memory term and vote that survive the simulated restart of a {@link Raft} node. */
final class MemoryHardStateStore implements HardStateStore {
    private final BiConsumer<Long, Optional<NodeName>> listener;
    private long term;
    private Optional<NodeName> vote = Optional.empty();
    private long previousTerm;
    private Optional<NodeName> previousVote = Optional.empty();

    MemoryHardStateStore(BiConsumer<Long, Optional<NodeName>> listener) {
        this.listener = listener;
    }

    @Override
    public long currentTerm() {
        return term;
    }

    @Override
    public Optional<NodeName> votedFor() {
        return vote;
    }

    @Override
    public void save(long term, Optional<NodeName> vote) {
        previousTerm = this.term;
        previousVote = this.vote;
        this.term = term;
        this.vote = vote;
        listener.accept(term, vote);
    }

    /** Reverts the last save, as if it had not been synced. */
    void loseLastWrite() {
        term = previousTerm;
        vote = previousVote;
    }
}
