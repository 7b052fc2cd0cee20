package dev.portolan.control.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The leader's replication state for one follower, like etcd's Progress. AppendEntries requests are pipelined. If one is lost, the follower rejects the next, and the leader rewinds {@code nextIndex} and probes until the logs match.
 */
final class Follower {
    /**
 * The limit on unacknowledged requests with entries. Further entries are batched into the next request.
 */
    private static final int WINDOW = 4;

    /**
 * The follower's record in the current membership.
 */
    Member member;

    /**
 * The index of the next entry to send, advanced optimistically on sending.
 */
    long next;

    /**
 * The highest index known to be replicated durably on the follower.
 */
    long match;

    /**
 * The sequence number of the last request sent.
 */
    long sent;

    long answered;
    long sentAt;
    long heardAt;

    /**
 * The commit index last sent to the follower.
 */
    long toldCommitted;

    /**
 * True if a request must be sent without waiting for the heartbeat interval.
 */
    boolean isDue = true;

    /**
 * The disk ID in the follower's responses. A learner may still restart with a different one.
 */
    long disk;

    /**
 * Responses up to this sequence number are ignored: the requests went to an earlier node with the same name.
 */
    private final long met;

    /**
 * True while {@link #next} is a guess after a rejection or a snapshot. No entries are sent until a probe succeeds.
 */
    private boolean isLost;

    /**
 * Rejections up to this sequence number are stale, because the last rewind accounts for them.
 */
    private long rewound;

    /**
 * The leader's last index at the start of the current catch-up round.
 */
    private long goal;

    private long goalSetAt;
    private boolean hasCaughtUp;
    private final Deque<Long> unanswered = new ArrayDeque<>();

    /**
 * The sequence number of the request whose round trip is being timed, or 0.
 */
    private long timed;

    private long timedAt;

    /**
 * The average time to replicate entries, including network and fsync, or 0 before the first sample.
 */
    private long takes;

    /**
 * Starts tracking a follower.
 * @param last the leader's last index, which is sent first because most followers have all earlier entries
 * @param sent the last sequence number that the leader used for any follower
 */
    Follower(Member member, long last, long sent, long now) {
        this.member = member;
        this.disk = member.disk();
        this.next = last;
        this.sent = sent;
        this.met = sent;
        this.heardAt = now;
        this.goal = last;
        this.goalSetAt = now;
    }

    /**
 * Returns true if this progress still applies to the member after a membership change.
 */
    boolean isStill(Member now) {
        return member.votes() ? now.disk() == disk : now.isKnownBy(disk);
    }

    boolean takesEntries() {
        return !isLost && unanswered.size() < WINDOW;
    }

    void sent(long number, long now) {
        sent = number;
        sentAt = now;
        isDue = false;
    }

    void sentEntries(int count) {
        unanswered.add(sent);
        next += count;
        if (timed == 0) {
            timed = sent;
            timedAt = sentAt;
        }
    }

    long takes() {
        return takes;
    }

    /**
 * Updates a moving average over about eight samples.
 */
    private void time(long number, long now) {
        if (timed != 0 && number >= timed) {
            long sample = now - timedAt;
            takes = takes == 0 ? sample : takes + (sample - takes) / 8;
            timed = 0;
        }
    }

    /**
 * Pauses replication until the follower acknowledges the snapshot. If the snapshot is lost, a rejected probe triggers another.
 */
    void sentSnapshot(long last) {
        next = last + 1;
        isLost = true;
        rewound = sent;
        unanswered.clear();
    }

    void hear(Message.Appended answer, long now) {
        if (answer.number() <= met) {
            return;
        }
        disk = answer.disk();
        heardAt = now;
        answered = Math.max(answered, answer.number());
        time(answer.number(), now);
        // Messages arrive in order, so every earlier request has either arrived or been lost.
        while (!unanswered.isEmpty() && unanswered.peekFirst() <= answer.number()) {
            unanswered.removeFirst();
        }
        if (answer.matches()) {
            match = Math.max(match, answer.index());
            next = Math.max(next, match + 1);
            isLost &= match + 1 < next;
        } else if (answer.number() > rewound) {
            goBackTo(answer.index() + 1);
        }
    }

    private void goBackTo(long index) {
        long earlier = Math.max(match + 1, Math.min(next, index));
        isDue = earlier < next;
        next = earlier;
        isLost = match + 1 < next;
        rewound = sent;
        unanswered.clear();
    }

    /**
 * Returns true if a learner can be promoted without stalling commits: it is active, and its last catch-up round took less than an election timeout (dissertation section 4.2.1). Starts a new round when one completes.
 */
    boolean hasCaughtUp(long last, long now, long election) {
        if (match >= goal) {
            hasCaughtUp = now - goalSetAt < election;
            goal = last;
            goalSetAt = now;
        }
        return hasCaughtUp && now - heardAt < election;
    }
}
