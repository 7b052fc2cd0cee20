package dev.portolan.control.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The leader's replication state for one follower, like etcd's Progress. AppendEntries requests are
 * pipelined. If one is lost, the follower rejects the next, and the leader rewinds {@code
 * nextIndex} and probes until the logs match.
 */
final class FollowerProgress {
    /**
     * The limit on unacknowledged requests with entries. Further entries are batched into the next
     * request.
     */
    private static final int MAX_IN_FLIGHT = 4;

    /** The follower's record in the current membership. */
    RaftMember member;

    /** The index of the next entry to send, advanced optimistically on sending. */
    long nextIndex;

    /** The highest index known to be replicated durably on the follower. */
    long matchIndex;

    /** The sequence number of the last request sent. */
    long sentSequence;

    long ackedSequence;
    long sentAt;
    long lastContactAt;

    /** The commit index last sent to the follower. */
    long sentCommitIndex;

    /** True if a request must be sent without waiting for the heartbeat interval. */
    boolean needsHeartbeat = true;

    /**
     * The disk ID in the follower's responses, which changes if the node loses its data directory.
     * A voter's ID is fixed in the membership; a learner may still restart with a different one.
     */
    long diskId;

    /**
     * Responses up to this sequence number are ignored: the requests went to an earlier node with
     * the same name.
     */
    private final long initialSequence;

    /**
     * True while {@link #nextIndex} is a guess after a rejection or a snapshot. No entries are sent
     * until a probe succeeds.
     */
    private boolean isProbing;

    /**
     * Rejections up to this sequence number are stale, because the last rewind accounts for them.
     */
    private long rewindSequence;

    /** The leader's last index at the start of the current catch-up round. */
    private long catchUpIndex;

    private long catchUpStartedAt;
    private boolean hasCaughtUp;
    private final Deque<Long> inFlight = new ArrayDeque<>();

    /** The sequence number of the request whose round trip is being timed, or 0. */
    private long sampleSequence;

    private long sampleSentAt;

    /**
     * The average time to replicate entries, including network and fsync, or 0 before the first
     * sample.
     */
    private long appendLatencyNanos;

    /**
     * Starts tracking a follower.
     *
     * @param lastIndex the leader's last index, which is sent first because most followers have all
     *     earlier entries
     * @param sentSequence the last sequence number that the leader used for any follower
     */
    FollowerProgress(RaftMember member, long lastIndex, long sentSequence, long now) {
        this.member = member;
        this.diskId = member.diskId();
        this.nextIndex = lastIndex;
        this.sentSequence = sentSequence;
        this.initialSequence = sentSequence;
        this.lastContactAt = now;
        this.catchUpIndex = lastIndex;
        this.catchUpStartedAt = now;
    }

    /** Returns true if this progress still applies to the member after a membership change. */
    boolean tracks(RaftMember updated) {
        return member.isVoter() ? updated.diskId() == diskId : updated.matchesDisk(diskId);
    }

    boolean canSendEntries() {
        return !isProbing && inFlight.size() < MAX_IN_FLIGHT;
    }

    void onSent(long sequence, long now) {
        sentSequence = sequence;
        sentAt = now;
        needsHeartbeat = false;
    }

    void onEntriesSent(int count) {
        inFlight.add(sentSequence);
        nextIndex += count;
        if (sampleSequence == 0) {
            sampleSequence = sentSequence;
            sampleSentAt = sentAt;
        }
    }

    long appendLatencyNanos() {
        return appendLatencyNanos;
    }

    /** Updates a moving average over about eight samples. */
    private void updateLatency(long sequence, long now) {
        if (sampleSequence != 0 && sequence >= sampleSequence) {
            long sample = now - sampleSentAt;
            appendLatencyNanos =
                    appendLatencyNanos == 0
                            ? sample
                            : appendLatencyNanos + (sample - appendLatencyNanos) / 8;
            sampleSequence = 0;
        }
    }

    /**
     * Pauses replication until the follower acknowledges the snapshot. If the snapshot is lost, a
     * rejected probe triggers another.
     */
    void onSnapshotSent(long lastIndex) {
        nextIndex = lastIndex + 1;
        isProbing = true;
        rewindSequence = sentSequence;
        inFlight.clear();
    }

    void onResponse(RaftMessage.AppendEntriesResponse response, long now) {
        if (response.sequence() <= initialSequence) {
            return;
        }
        diskId = response.diskId();
        lastContactAt = now;
        ackedSequence = Math.max(ackedSequence, response.sequence());
        updateLatency(response.sequence(), now);
        // Messages arrive in order, so every earlier request has either arrived or been lost.
        while (!inFlight.isEmpty() && inFlight.peekFirst() <= response.sequence()) {
            inFlight.removeFirst();
        }
        if (response.success()) {
            matchIndex = Math.max(matchIndex, response.index());
            nextIndex = Math.max(nextIndex, matchIndex + 1);
            isProbing &= matchIndex + 1 < nextIndex;
        } else if (response.sequence() > rewindSequence) {
            rewindTo(response.index() + 1);
        }
    }

    private void rewindTo(long index) {
        long earlier = Math.max(matchIndex + 1, Math.min(nextIndex, index));
        needsHeartbeat = earlier < nextIndex;
        nextIndex = earlier;
        isProbing = matchIndex + 1 < nextIndex;
        rewindSequence = sentSequence;
        inFlight.clear();
    }

    /**
     * Returns true if a learner can be promoted without stalling commits: it is active, and its
     * last catch-up round took less than an election timeout (dissertation section 4.2.1). Starts a
     * new round when one completes.
     */
    boolean hasCaughtUp(long lastIndex, long now, long electionTimeoutNanos) {
        if (matchIndex >= catchUpIndex) {
            hasCaughtUp = now - catchUpStartedAt < electionTimeoutNanos;
            catchUpIndex = lastIndex;
            catchUpStartedAt = now;
        }
        return hasCaughtUp && now - lastContactAt < electionTimeoutNanos;
    }

    /**
     * Compares by append latency. A follower without contact after {@code silentSince} is slower
     * than any other.
     */
    boolean isFasterThan(FollowerProgress other, long silentSince) {
        boolean isSilent = silentSince - lastContactAt >= 0;
        boolean isOtherSilent = silentSince - other.lastContactAt >= 0;
        return isSilent == isOtherSilent
                ? appendLatencyNanos() < other.appendLatencyNanos()
                : isOtherSilent;
    }
}
