package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Optional;

/**
 * An immutable copy of a follower's state that lets any thread respond to heartbeats. A ReadIndex
 * round then does not wait for the follower's {@link Raft} thread.
 *
 * <p>This is safe because the driver discards the responder before the node sends any message that
 * contradicts it, such as a vote in a later term.
 *
 * @param last the last log entry, which must be durable
 * @param commitIndex this node's commit index
 * @param diskId this node's disk ID
 */
public record HeartbeatResponder(
        NodeName leader, long term, LogPosition last, long commitIndex, long diskId) {
    /**
     * Returns the response to a heartbeat that changes nothing, or empty if Raft must process the
     * message.
     */
    public Optional<RaftMessage> respond(NodeName from, RaftMessage message) {
        return message instanceof RaftMessage.AppendEntries request
                        && request.entries().isEmpty()
                        && request.term() == term
                        && request.prevLog().equals(last)
                        && request.leaderCommit() <= commitIndex
                        && from.equals(leader)
                ? Optional.of(
                        new RaftMessage.AppendEntriesResponse(
                                term, request.sequence(), true, last.index(), diskId))
                : Optional.empty();
    }

    /** Returns true if this responder is still valid, given the one that Raft would create now. */
    public boolean hasSameLeaderAndTerm(Optional<HeartbeatResponder> current) {
        return current.filter(other -> other.term == term && other.leader.equals(leader))
                .isPresent();
    }
}
