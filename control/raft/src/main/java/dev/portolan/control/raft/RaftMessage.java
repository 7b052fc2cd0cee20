package dev.portolan.control.raft;

import java.util.List;

/**
 * The messages of the Raft protocol. Requests and responses are separate one-way messages, and any
 * of them may be lost.
 *
 * <p>A disk ID identifies the sender's data directory. A node that has lost its log and vote has a
 * new ID, so its votes and acknowledgements do not count.
 */
public sealed interface RaftMessage {
    /**
     * Returns the sender's term or, in a PreVote request or grant, the term that the candidate
     * would start.
     */
    long term();

    /**
     * A candidate's request for a vote.
     *
     * @param lastLog the candidate's {@code lastLogIndex} and {@code lastLogTerm}
     * @param preVote true for a PreVote, which changes no term, so a node that cannot win does not
     *     disrupt the cluster (dissertation section 9.6)
     * @param leadershipTransfer true if the leader requested this election, so voters respond even
     *     though it is active
     * @param diskId the candidate's disk ID
     */
    record RequestVote(
            long term,
            LogPosition lastLog,
            boolean preVote,
            boolean leadershipTransfer,
            long diskId)
            implements RaftMessage {}

    record RequestVoteResponse(long term, boolean preVote, boolean voteGranted, long diskId)
            implements RaftMessage {}

    /**
     * The leader's request to append entries, or a heartbeat if there are none.
     *
     * @param sequence increases within a term, and is repeated in the response
     * @param prevLog {@code prevLogIndex} and {@code prevLogTerm}
     * @param leaderCommit the leader's commit index
     */
    record AppendEntries(
            long term,
            long sequence,
            LogPosition prevLog,
            List<LogEntry> entries,
            long leaderCommit)
            implements RaftMessage {
        public AppendEntries {
            entries = List.copyOf(entries);
        }
    }

    /**
     * The response to AppendEntries or InstallSnapshot.
     *
     * @param sequence the request's sequence number
     * @param success true if the follower's log matched and the entries are durable
     * @param index on success the follower's {@code matchIndex}, otherwise the last index at which
     *     the logs may match
     */
    record AppendEntriesResponse(long term, long sequence, boolean success, long index, long diskId)
            implements RaftMessage {}

    /**
     * A keepalive from a follower that is still receiving a large message and cannot respond yet.
     */
    record ReceiveInProgress(long term, long diskId) implements RaftMessage {}

    /** A snapshot for a follower that needs entries the leader has compacted. */
    record InstallSnapshot(long term, long sequence, RaftSnapshot snapshot)
            implements RaftMessage {}

    /**
     * The leader's request to start an election immediately, which completes a leadership transfer.
     */
    record TimeoutNow(long term) implements RaftMessage {}

    /**
     * A notification that the receiver was removed or has the wrong disk ID.
     *
     * @param commitIndex the sender's commit index; a receiver with a later membership ignores the
     *     message
     */
    record Excluded(long term, long commitIndex, Reason reason) implements RaftMessage {
        public enum Reason {
            REMOVED,
            DISK_MISMATCH
        }
    }
}
