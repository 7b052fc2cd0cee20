package dev.portolan.control.raft;

import dev.portolan.control.raft.RaftMessage.Excluded.Reason;
import dev.portolan.control.raft.RaftStatus.Role;
import dev.portolan.model.control.NodeName;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The leader election part of {@link Raft}: terms, voting, PreVote, and the transitions between
 * follower, candidate and leader. Not thread-safe.
 *
 * <p>Votes carry a disk ID, which changes when a node loses its data directory. A node that was
 * removed, or whose ID differs from the membership's, is excluded: it stops taking part.
 */
final class RaftElection {
    private final NodeName self;
    private final long diskId;
    private final RaftTiming timing;
    private final HardStateStore hardState;
    private final LogStorage storage;
    private final RaftLog raftLog;
    private final MembershipHistory memberships;
    private final RaftOutbox outbox;
    private final ElectionTimer timer;
    private @Nullable NodeName leader;
    private @Nullable ElectionCampaign campaign;
    private @Nullable LeaderRole leaderRole;
    private List<NodeName> unresponsiveVoters = List.of();
    private @Nullable Reason exclusionReason;
    private long lastLeaderContactAt;

    RaftElection(
            NodeName self,
            long diskId,
            RaftTiming timing,
            HardStateStore hardState,
            LogStorage storage,
            RaftLog raftLog,
            RaftOutbox outbox,
            RandomGenerator random,
            long now) {
        this.self = self;
        this.diskId = diskId;
        this.timing = timing;
        this.hardState = hardState;
        this.storage = storage;
        this.raftLog = raftLog;
        this.memberships = raftLog.memberships();
        this.outbox = outbox;
        this.timer = new ElectionTimer(timing, random);
        timer.scheduleRetry(now);
        if (memberships.latest().quorumSize() == 1 && memberships.latest().isVoter(self)) {
            timer.expireNow(now);
        }
    }

    /** Returns {@code currentTerm}. */
    long term() {
        return hardState.currentTerm();
    }

    /** Returns the leader of the current term, or null if none is known. */
    @Nullable NodeName leader() {
        return leader;
    }

    /** Returns the leader's state, or null if this node is not the leader. */
    @Nullable LeaderRole leaderRole() {
        return leaderRole;
    }

    Role role() {
        return leaderRole != null ? Role.LEADER : campaign != null ? Role.CANDIDATE : Role.FOLLOWER;
    }

    /**
     * Returns the voters that did not respond to the previous campaign. Empty while a leader is
     * known.
     */
    List<NodeName> unresponsiveVoters() {
        return leader == null ? unresponsiveVoters : List.of();
    }

    /** Returns the reason why this node was excluded from the cluster, or null if it was not. */
    @Nullable Reason exclusionReason() {
        return exclusionReason;
    }

    /** Returns the time at which the election timer expires. */
    long deadline() {
        return timer.deadline();
    }

    /**
     * Returns true if a message may be processed. A node outside the membership was either removed,
     * or added by an entry that this node lacks. It may therefore campaign and lead, but only while
     * no other leader is active. A refused candidate is informed of its removal.
     */
    boolean admit(NodeName from, RaftMessage message, long now) {
        if (from.equals(leader) || !memberships.isOutsider(from, raftLog.commitIndex())) {
            return true;
        }
        if (!hasActiveLeader(now)) {
            return message instanceof RaftMessage.RequestVote
                    || message instanceof RaftMessage.AppendEntries
                    || message instanceof RaftMessage.InstallSnapshot;
        }
        if (message instanceof RaftMessage.RequestVote request) {
            var _ = notifyIfExcluded(from, request);
        }
        return false;
    }

    private boolean hasActiveLeader(long now) {
        return leaderRole != null
                || (leader != null && timer.isWithinTimeout(lastLeaderContactAt, now));
    }

    private boolean notifyIfExcluded(NodeName candidate, RaftMessage.RequestVote request) {
        Optional<Reason> reason =
                memberships.exclusionReason(candidate, request.diskId(), raftLog.commitIndex());
        if (reason.isPresent()) {
            outbox.send(
                    candidate,
                    new RaftMessage.Excluded(term(), raftLog.commitIndex(), reason.get()));
        }
        return reason.isPresent();
    }

    // Voter

    /**
     * Handles a RequestVote or PreVote. While a leader is active the request is ignored, unless it
     * is part of a leadership transfer.
     */
    void handleRequestVote(NodeName from, RaftMessage.RequestVote request, long now) {
        boolean isUpToDate = request.lastLog().compareTo(raftLog.last()) >= 0;
        // An up-to-date candidate may have been added by an entry that this node lacks.
        if (notifyIfExcluded(from, request) && !isUpToDate) {
            return;
        }
        if (hasActiveLeader(now) && !request.leadershipTransfer()) {
            return;
        }
        if (request.preVote()) {
            boolean granted = request.term() > term() && isUpToDate;
            if (granted) {
                timer.yieldToCandidate(now);
            }
            long term = granted ? request.term() : term();
            outbox.send(from, new RaftMessage.RequestVoteResponse(term, true, granted, diskId));
            return;
        }
        castVote(from, request.term(), isUpToDate, now);
    }

    private void castVote(NodeName from, long term, boolean isUpToDate, long now) {
        boolean canVote =
                term > term() || (term == term() && hardState.votedFor().orElse(from).equals(from));
        boolean granted = canVote && isUpToDate;
        if (term > term()) {
            becomeFollower(term, granted ? Optional.of(from) : Optional.empty(), now);
        } else if (granted && hardState.votedFor().isEmpty()) {
            hardState.save(term, Optional.of(from));
        }
        if (granted) {
            resetTimer(now);
        }
        outbox.send(from, new RaftMessage.RequestVoteResponse(term(), false, granted, diskId));
    }

    // Candidate

    /**
     * Starts a PreVote round if the election timer has expired. The responses also reveal whether
     * this node has been removed.
     */
    void tick(long now) {
        if (!timer.isExpired(now)) {
            return;
        }
        timer.scheduleRetry(now);
        if (exclusionReason == null
                && raftLog.pendingSnapshot().isEmpty()
                && (memberships.latest().contains(self, diskId)
                        || memberships.mayLead(self, diskId, raftLog.commitIndex()))) {
            requestVotes(new ElectionCampaign(term() + 1, true), false, now);
        }
    }

    /**
     * Increments the term and starts an election, if this node is eligible.
     *
     * @param leadershipTransfer true if the leader requested the election with TimeoutNow
     */
    void becomeCandidate(boolean leadershipTransfer, long now) {
        if (raftLog.pendingSnapshot().isEmpty()
                && memberships.mayLead(self, diskId, raftLog.commitIndex())) {
            resetTimer(now);
            hardState.save(term() + 1, Optional.of(self));
            outbox.discardAfterSync();
            requestVotes(new ElectionCampaign(term(), false), leadershipTransfer, now);
        }
    }

    private void requestVotes(ElectionCampaign next, boolean leadershipTransfer, long now) {
        ElectionCampaign previous = campaign;
        unresponsiveVoters =
                previous == null ? List.of() : previous.unresponsiveVoters(memberships.latest());
        leader = null;
        campaign = next;
        RaftMessage request =
                new RaftMessage.RequestVote(
                        next.term(), raftLog.last(), next.isPreVote(), leadershipTransfer, diskId);
        for (RaftMember member : memberships.latest().voters()) {
            if (!member.id().equals(self)) {
                outbox.send(member.id(), request);
            }
        }
        handleVoteResponse(
                self,
                new RaftMessage.RequestVoteResponse(next.term(), next.isPreVote(), true, diskId),
                now);
    }

    /**
     * Counts a vote. Winning a PreVote round starts the election, and winning the election makes
     * this node the leader.
     */
    void handleVoteResponse(NodeName from, RaftMessage.RequestVoteResponse vote, long now) {
        if (vote.term() > term() && !(vote.preVote() && vote.voteGranted())) {
            becomeFollower(vote.term(), now);
            return;
        }
        ElectionCampaign current = campaign;
        if (current == null) {
            return;
        }
        current.recordVote(from, vote);
        if (!current.isWon(memberships.latest())) {
            if (current.isRejectedBy(vote)) {
                // Probably a split vote. After a short random delay, one candidate is likely to run
                // alone.
                timer.scheduleRetry(now);
            }
            return;
        }
        if (current.isPreVote()) {
            becomeCandidate(false, now);
        } else {
            becomeLeader(current, now);
        }
    }

    /**
     * Appends the term's no-op entry. At bootstrap, also appends a membership that records each
     * voter's disk ID.
     */
    private void becomeLeader(ElectionCampaign won, long now) {
        campaign = null;
        leader = self;
        LogPosition first = raftLog.append(term(), LogEntry.Kind.NO_OP, List.of(new byte[0]));
        if (!memberships.latest().hasAllDiskIds()) {
            raftLog.append(term(), memberships.latest().withDiskIds(won.grantedVotes()));
        }
        leaderRole =
                new LeaderRole(
                        self,
                        first,
                        storage,
                        memberships,
                        timing,
                        raftLog.commitIndex(),
                        outbox,
                        now);
    }

    // Follower

    /** Accepts the sender as the leader of {@code term}. Returns false if that term is stale. */
    boolean acceptLeader(NodeName from, long term, long now) {
        if (term < term()) {
            return false;
        }
        if (term > term() || campaign != null) {
            becomeFollower(term, now);
        }
        if (leaderRole != null) {
            throw new IllegalStateException(
                    "both " + self + " and " + from + " lead in term " + term);
        }
        leader = from;
        recordLeaderContact(now);
        return true;
    }

    boolean isLeaderOrVotedFor(NodeName node) {
        return node.equals(leader) || hardState.votedFor().filter(node::equals).isPresent();
    }

    void recordLeaderContact(long contactAt) {
        lastLeaderContactAt = contactAt;
        resetTimer(contactAt);
    }

    void resetTimer(long now) {
        timer.reset(now);
    }

    /** Records a contact that is reported late, unless a more recent one is known. */
    void recordLeaderContactIfNewer(long contactAt) {
        if (contactAt > lastLeaderContactAt) {
            recordLeaderContact(contactAt);
        }
    }

    /** Steps down to a follower in {@code term}, with no known leader. */
    void becomeFollower(long term, long now) {
        becomeFollower(term, Optional.empty(), now);
    }

    private void becomeFollower(long term, Optional<NodeName> vote, long now) {
        if (term > term()) {
            hardState.save(term, vote);
            // The old leader must not count acknowledgements of entries that may now be truncated.
            outbox.discardAfterSync();
        }
        if (leaderRole != null
                && memberships.latestIndex() <= raftLog.commitIndex()
                && !memberships.latest().contains(self, diskId)) {
            exclusionReason = Reason.REMOVED;
        }
        leaderRole = null;
        leader = null;
        campaign = null;
        resetTimer(now);
    }

    /** Steps down and marks this node as no longer a member. */
    void exclude(long term, Reason reason, long now) {
        becomeFollower(Math.max(term, term()), now);
        exclusionReason = reason;
    }
}
