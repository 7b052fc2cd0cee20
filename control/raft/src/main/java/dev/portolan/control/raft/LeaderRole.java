package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The leader's state and behavior for one term: log replication, commitment, ReadIndex, learner
 * promotion and leadership transfer. Not thread-safe.
 */
final class LeaderRole {
    /** The size limit for the entries in one AppendEntries request. */
    private static final int MAX_APPEND_BYTES = 512 * 1024;

    /** The time for which a new commit index may wait to be piggybacked on entries. */
    private static final long COMMIT_NOTICE_DELAY_NANOS = 1_000_000;

    /**
     * The time that the fastest quorum gets to confirm a read before all voters are sent a
     * heartbeat.
     */
    private static final long READ_BROADCAST_DELAY_NANOS = 2_000_000;

    private final NodeName self;
    private final long term;
    private final long termStartIndex;
    private final LogStorage log;
    private final MembershipHistory memberships;
    private final long electionTimeoutNanos;
    private final long heartbeatIntervalNanos;
    private final RaftOutbox outbox;
    private final Map<NodeName, FollowerProgress> followers = new HashMap<>();
    private long lastSequence;
    private long syncedIndex;
    private long readSequence;

    /** The time since which reads have been waiting for a quorum. */
    private long readStartedAt;

    private long commitIndex;
    private long committedAt;
    private @Nullable NodeName transferee;
    private long transferDeadline;

    /**
     * Starts a term as leader.
     *
     * @param first the term's no-op entry, already appended
     * @param commitIndex this node's commit index
     */
    LeaderRole(
            NodeName self,
            LogPosition first,
            LogStorage log,
            MembershipHistory memberships,
            RaftTiming timing,
            long commitIndex,
            RaftOutbox outbox,
            long now) {
        this.commitIndex = commitIndex;
        this.self = self;
        this.term = first.term();
        this.termStartIndex = first.index();
        this.log = log;
        this.memberships = memberships;
        this.electionTimeoutNanos = timing.electionTimeout().toNanos();
        this.heartbeatIntervalNanos = timing.heartbeatInterval().toNanos();
        this.outbox = outbox;
        updateFollowers(now);
    }

    /**
     * Returns true once an entry of this term is committed. Until then the leader's commit index
     * may be stale.
     */
    boolean hasCommittedInTerm() {
        return commitIndex >= termStartIndex;
    }

    boolean isTransferringLeadership() {
        return transferee != null;
    }

    /**
     * Returns true if a quorum responded within the election timeout (CheckQuorum). If not, another
     * leader may exist.
     */
    boolean isQuorumActive(long now) {
        return isQuorumActive(memberships.latest(), now);
    }

    private boolean isQuorumActive(RaftMembership membership, long now) {
        return membership.hasQuorum(member -> {
            FollowerProgress follower = followers.get(member.id());
            return member.id().equals(self)
                    || (follower != null && now - follower.lastContactAt < electionTimeoutNanos);
        });
    }

    void onSynced(long index) {
        syncedIndex = index;
    }

    /**
     * Starts a ReadIndex round and returns the sequence number to pass to {@link #isReadConfirmed}.
     */
    long startRead(long now) {
        if (isReadConfirmed(readSequence)) {
            readStartedAt = now;
        }
        readSequence = lastSequence;
        return readSequence;
    }

    /** Returns true if a quorum has responded to requests sent after {@code sequence}. */
    boolean isReadConfirmed(long sequence) {
        return memberships
                .latest()
                .hasQuorum(member -> {
                    FollowerProgress follower = followers.get(member.id());
                    return member.id().equals(self)
                            || (follower != null && follower.ackedSequence > sequence);
                });
    }

    /** Marks a follower as active when it reports that a large message is still arriving. */
    void onReceiveInProgress(NodeName from, long diskId, long now) {
        FollowerProgress follower = followers.get(from);
        if (follower != null && follower.member.matchesDisk(diskId)) {
            follower.lastContactAt = now;
        }
    }

    /**
     * Marks a follower as active while its own large message is arriving, because its responses may
     * be queued behind it.
     */
    void onPartialMessage(NodeName from, long now) {
        FollowerProgress follower = followers.get(from);
        if (follower != null) {
            follower.lastContactAt = now;
        }
    }

    /**
     * Records a follower's response. A disk ID that differs from the membership's means that the
     * node has lost its log. Its response then does not count, and it is notified of its exclusion
     * once that membership is committed.
     */
    void onResponse(NodeName from, RaftMessage.AppendEntriesResponse response, long now) {
        FollowerProgress follower = followers.get(from);
        if (follower == null) {
            return;
        }
        if (!follower.member.matchesDisk(response.diskId())) {
            if (memberships.latestIndex() <= commitIndex) {
                outbox.send(
                        from,
                        new RaftMessage.Excluded(
                                term, commitIndex, RaftMessage.Excluded.Reason.DISK_MISMATCH));
            }
        } else if (follower.diskId != RaftMember.UNKNOWN_DISK
                && follower.diskId != response.diskId()) {
            // The learner restarted with a new disk and has lost the entries it was sent.
            followers.put(from, newProgress(follower.member, now));
        } else {
            follower.onResponse(response, now);
        }
    }

    /**
     * Advances the commit index to the highest entry that is durable on a quorum, provided that the
     * entry is from this term (dissertation section 3.6.2). Returns the commit index.
     */
    long advanceCommitIndex(long now) {
        List<RaftMember> voters = memberships.latest().voters();
        long[] matchIndexes = new long[voters.size()];
        for (int i = 0; i < matchIndexes.length; i++) {
            NodeName id = voters.get(i).id();
            FollowerProgress follower = followers.get(id);
            matchIndexes[i] =
                    id.equals(self) ? syncedIndex : follower == null ? 0 : follower.matchIndex;
        }
        Arrays.sort(matchIndexes);
        long index =
                matchIndexes.length == 0
                        ? 0
                        : matchIndexes[matchIndexes.length - memberships.latest().quorumSize()];
        if (index > commitIndex && index >= termStartIndex) {
            commitIndex = index;
            committedAt = now;
        }
        return commitIndex;
    }

    /**
     * Returns a membership that promotes one caught-up learner to voter, if there is one and a
     * change is allowed.
     */
    Optional<RaftMembership> promoteLearner(long now) {
        long lastIndex = log.last().index();
        for (FollowerProgress follower : followers.values()) {
            RaftMember member = follower.member;
            if (!member.isVoter()
                    && follower.hasCaughtUp(lastIndex, now, electionTimeoutNanos)
                    && mayChangeMembership()) {
                RaftMember voter = new RaftMember(member.address(), true, follower.diskId);
                return Optional.of(memberships.latest().with(voter));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns true if the previous change is committed and a quorum of {@code next} is active.
     * Without that quorum, the change could be neither committed nor reverted.
     */
    boolean canChangeTo(RaftMembership next, long now) {
        return mayChangeMembership() && isQuorumActive(next, now);
    }

    private boolean mayChangeMembership() {
        return hasCommittedInTerm()
                && memberships.latestIndex() <= commitIndex
                && transferee == null;
    }

    /** Adds and removes progress trackers to match the latest membership. */
    void updateFollowers(long now) {
        RaftMembership membership = memberships.latest();
        followers
                .values()
                .removeIf(tracked ->
                        membership.find(tracked.member.id()).filter(tracked::tracks).isEmpty());
        for (RaftMember member : membership.all()) {
            if (!member.id().equals(self)) {
                followers.computeIfAbsent(member.id(), id -> newProgress(member, now)).member =
                        member;
            }
        }
    }

    private FollowerProgress newProgress(RaftMember member, long now) {
        return new FollowerProgress(member, log.last().index(), lastSequence, now);
    }

    void transferLeadership(NodeName to, long now) {
        transferee = to;
        transferDeadline = now + electionTimeoutNanos;
    }

    /**
     * Transfers leadership to the most up-to-date active voter. Called once this node is no longer
     * a voter.
     */
    void transferToBestFollower(long now) {
        if (transferee == null) {
            followers.values().stream()
                    .filter(follower ->
                            follower.member.isVoter()
                                    && now - follower.lastContactAt < electionTimeoutNanos)
                    .max(Comparator.comparingLong(follower -> follower.matchIndex))
                    .ifPresent(follower -> transferLeadership(follower.member.id(), now));
        }
    }

    /** Sends the entries, heartbeats, snapshots and TimeoutNow that are due. */
    void sendPending(long now) {
        boolean isReadPending = !isReadConfirmed(readSequence);
        followers.forEach((id, follower) ->
                replicateTo(id, follower, isReadPending && needsReadHeartbeat(follower, now), now));
        NodeName target = transferee;
        if (target != null) {
            FollowerProgress follower = followers.get(target);
            if (now - transferDeadline >= 0 || follower == null) {
                transferee = null;
            } else if (follower.matchIndex == log.last().index()) {
                outbox.send(target, new RaftMessage.TimeoutNow(term));
            }
        }
    }

    /** Returns the time at which the next message is due if no event arrives. */
    long nextDeadline() {
        long deadline = Long.MAX_VALUE;
        boolean isReadPending = !isReadConfirmed(readSequence);
        for (FollowerProgress follower : followers.values()) {
            deadline = Math.min(deadline, follower.sentAt + heartbeatIntervalNanos);
            if (isReadPending && canConfirmRead(follower)) {
                deadline = Math.min(deadline, readStartedAt + READ_BROADCAST_DELAY_NANOS);
            }
            if (follower.sentCommitIndex < commitIndex) {
                deadline = Math.min(deadline, committedAt + COMMIT_NOTICE_DELAY_NANOS);
            }
        }
        return deadline;
    }

    /** Returns each follower's progress, for status reports. */
    Map<NodeName, RaftStatus.Progress> progress(long now) {
        Map<NodeName, RaftStatus.Progress> progress = new HashMap<>();
        followers.forEach((id, follower) ->
                progress.put(
                        id,
                        new RaftStatus.Progress(
                                follower.matchIndex,
                                Math.max(0, now - follower.lastContactAt),
                                follower.appendLatencyNanos())));
        return progress;
    }

    /**
     * Returns true if a pending read needs a heartbeat to this follower. At first only the fastest
     * quorum gets one.
     */
    private boolean needsReadHeartbeat(FollowerProgress follower, long now) {
        if (!canConfirmRead(follower)) {
            return false;
        }
        long silentSince = now - 2 * heartbeatIntervalNanos;
        long fasterVoters =
                followers.values().stream()
                        .filter(peer ->
                                peer.member.isVoter() && peer.isFasterThan(follower, silentSince))
                        .count();
        return now - readStartedAt >= READ_BROADCAST_DELAY_NANOS
                || fasterVoters < memberships.latest().quorumSize() - 1;
    }

    /**
     * Returns true if the follower is a voter and has been sent nothing since the last read
     * started.
     */
    private boolean canConfirmRead(FollowerProgress follower) {
        return follower.member.isVoter() && follower.sentSequence <= readSequence;
    }

    private void replicateTo(
            NodeName id, FollowerProgress follower, boolean needsReadHeartbeat, long now) {
        if (follower.nextIndex <= log.base().index()) {
            sendSnapshot(id, follower, now);
            return;
        }
        boolean nothingSent = true;
        while (follower.canSendEntries() && follower.nextIndex <= log.last().index()) {
            List<LogEntry> entries = log.read(follower.nextIndex, MAX_APPEND_BYTES);
            sendAppendEntries(id, follower, entries, now);
            follower.onEntriesSent(entries.size());
            nothingSent = false;
        }
        if (nothingSent
                && (follower.needsHeartbeat
                        || now - follower.sentAt >= heartbeatIntervalNanos
                        || needsReadHeartbeat
                        || (follower.sentCommitIndex < commitIndex
                                && now - committedAt >= COMMIT_NOTICE_DELAY_NANOS))) {
            sendAppendEntries(id, follower, List.of(), now);
        }
    }

    private void sendAppendEntries(
            NodeName id, FollowerProgress follower, List<LogEntry> entries, long now) {
        long prevLogIndex = follower.nextIndex - 1;
        LogPosition position = new LogPosition(prevLogIndex, log.term(prevLogIndex));
        sendRequest(
                id,
                follower,
                new RaftMessage.AppendEntries(term, ++lastSequence, position, entries, commitIndex),
                now);
        follower.sentCommitIndex = commitIndex;
    }

    private void sendSnapshot(NodeName id, FollowerProgress follower, long now) {
        RaftSnapshot snapshot =
                log.snapshot()
                        .orElseThrow(() ->
                                new IllegalStateException(
                                        "the log is compacted up to "
                                                + log.base()
                                                + " but has no snapshot"));
        sendRequest(
                id, follower, new RaftMessage.InstallSnapshot(term, ++lastSequence, snapshot), now);
        follower.onSnapshotSent(snapshot.lastIncluded().index());
    }

    private void sendRequest(
            NodeName id, FollowerProgress follower, RaftMessage message, long now) {
        follower.onSent(lastSequence, now);
        outbox.send(id, message);
    }
}
