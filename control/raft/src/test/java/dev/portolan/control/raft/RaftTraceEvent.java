package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Optional;

/** An event in a Raft simulation. Each {@link RaftInvariant} receives all events in order. */
sealed interface RaftTraceEvent {
    /** A node persisted its term and vote. */
    record Voted(NodeName node, long diskId, long term, Optional<NodeName> vote)
            implements RaftTraceEvent {}

    /** A node won an election. */
    record BecameLeader(NodeName node, long term, LogStorage log) implements RaftTraceEvent {}

    /** A node appended an entry to its log. */
    record Appended(NodeName node, LogPosition previous, LogEntry entry)
            implements RaftTraceEvent {}

    /**
     * A node learned that an entry is committed.
     *
     * @param term the node's term at that time
     */
    record Committed(NodeName node, long term, LogEntry entry) implements RaftTraceEvent {}

    /**
     * A node applied the log up to an index.
     *
     * @param stateHash a hash of the resulting state
     */
    record Applied(NodeName node, long index, long stateHash) implements RaftTraceEvent {}

    /** A client's command was acknowledged. */
    record Acknowledged(LogPosition command) implements RaftTraceEvent {}

    record ReadStarted(long readId) implements RaftTraceEvent {}

    /** A read returned the state at an index. */
    record ReadCompleted(long readId, long index) implements RaftTraceEvent {}

    /** A node sent a message. */
    record MessageSent(NodeName node, boolean isExcluded, RaftMessage message)
            implements RaftTraceEvent {}

    /** All members have applied the log up to an index. */
    record Converged(long index) implements RaftTraceEvent {}
}
