package dev.portolan.control.raft;

import java.util.List;

/**
 * The messages of the Raft protocol. Requests and responses are separate one-way messages, and any of them may be lost.
 */
public sealed interface Message {
    /**
 * Returns the sender's term or, in a PreVote request or grant, the term that the candidate would start.
 */
    long term();

    /**
 * A candidate's request for a vote.
 * @param last the candidate's {@code lastLogIndex} and {@code lastLogTerm}
 * @param trial true for a PreVote, which changes no term, so a node that cannot win does not disrupt the cluster (dissertation section 9.6)
 * @param handover true if the leader requested this election, so voters respond even though it is active
 * @param disk the candidate's disk ID
 */
    record AskVote(long term, Position last, boolean trial, boolean handover, long disk)
            implements Message {}

    record Vote(long term, boolean trial, boolean granted, long disk) implements Message {}

    /**
 * The leader's request to append entries, or a heartbeat if there are none.
 * @param number increases within a term, and is repeated in the response
 * @param before {@code prevLogIndex} and {@code prevLogTerm}
 * @param committed the leader's commit index
 */
    record Append(long term, long number, Position before, List<Entry> entries, long committed)
            implements Message {
        public Append {
            entries = List.copyOf(entries);
        }
    }

    /**
 * The response to AppendEntries or InstallSnapshot.
 * @param number the request's sequence number
 * @param matches true if the follower's log matched and the entries are durable
 * @param index on success the follower's {@code matchIndex}, otherwise the last index at which the logs may match
 */
    record Appended(long term, long number, boolean matches, long index, long disk)
            implements Message {}

    /**
 * A keepalive from a follower that is still receiving a large message and cannot respond yet.
 */
    record Receiving(long term, long disk) implements Message {}

    /**
 * A snapshot for a follower that needs entries the leader has compacted.
 */
    record Install(long term, long number, Snapshot snapshot) implements Message {}

    /**
 * The leader's request to start an election immediately, which completes a leadership transfer.
 */
    record TakeOver(long term) implements Message {}

    /**
 * A notification that the receiver was removed or has the wrong disk ID.
 * @param since the sender's commit index; a receiver with a later membership ignores the message
 */
    record Excluded(long term, long since, Reason reason) implements Message {
        public enum Reason {
            REMOVED,
            ANOTHER_DISK
        }
    }
}
