package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Optional;

/**
 * Stable storage for Raft's {@code currentTerm} and {@code votedFor}, which etcd keeps in its
 * HardState.
 */
public interface HardStateStore {
    long currentTerm();

    Optional<NodeName> votedFor();

    /** Stores the term and vote, and blocks until they are durable. */
    void save(long term, Optional<NodeName> vote);
}
