package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Map;
import java.util.Optional;

/**
 * A point-in-time view of one node's Raft state.
 *
 * @param leader the known leader, which may be this node
 * @param commitIndex the highest index known to be committed
 * @param membershipIndex the log index at which the membership took effect
 * @param progress the progress of each follower; empty unless this node is the leader
 */
public record RaftStatus(
        NodeName self,
        Role role,
        long term,
        Optional<NodeName> leader,
        long commitIndex,
        LogPosition lastLog,
        RaftMembership membership,
        long membershipIndex,
        Map<NodeName, Progress> progress) {
    public RaftStatus {
        progress = Map.copyOf(progress);
    }

    /** The Raft server state. A node in a PreVote round counts as a candidate. */
    public enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    /**
     * A follower's replication progress.
     *
     * @param matchIndex the highest index known to be durable on the follower
     * @param sinceContactNanos the time since the last contact
     * @param appendLatencyNanos the average time to replicate entries, including network and fsync,
     *     or 0 if not yet measured
     */
    public record Progress(long matchIndex, long sinceContactNanos, long appendLatencyNanos) {
        public Progress(long matchIndex, long sinceContactNanos) {
            this(matchIndex, sinceContactNanos, 0);
        }
    }
}
