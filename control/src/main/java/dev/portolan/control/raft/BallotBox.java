package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Optional;

/**
 * Stable storage for Raft's {@code currentTerm} and {@code votedFor}, which etcd keeps in its HardState.
 */
public interface BallotBox {
    long term();

    Optional<NodeName> vote();

    /**
 * Stores the term and vote, and blocks until they are durable.
 */
    void record(long term, Optional<NodeName> vote);
}
