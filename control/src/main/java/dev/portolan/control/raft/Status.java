package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Map;
import java.util.Optional;

/**
 * A point-in-time view of one node's Raft state.
 * @param leader the known leader, which may be this node
 * @param committed the highest index known to be committed
 * @param since the log index at which the membership took effect
 * @param progress the progress of each follower; empty unless this node is the leader
 */
public record Status(
        NodeName self,
        Role role,
        long term,
        Optional<NodeName> leader,
        long committed,
        Position last,
        Members members,
        long since,
        Map<NodeName, Progress> progress) {
    public Status {
        progress = Map.copyOf(progress);
    }

    /**
 * The Raft server state. A node in a PreVote round counts as a candidate.
 */
    public enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    /**
 * A follower's replication progress.
 * @param match the highest index known to be durable on the follower
 * @param silentNanos the time since the last contact
 * @param takesNanos the average time to replicate entries, including network and fsync, or 0 if not yet measured
 */
    public record Progress(long match, long silentNanos, long takesNanos) {
        public Progress(long match, long silentNanos) {
            this(match, silentNanos, 0);
        }
    }
}
