package dev.portolan.control.raft;

import dev.portolan.control.raft.RaftMessage.Excluded.Reason;
import dev.portolan.model.control.NodeName;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One node's Raft state machine. A driver feeds it events ({@link #step}, {@link #propose}, {@link
 * #onLogSynced}) and calls {@link #tick} to get the messages to send. All times are nanoseconds
 * since the node started. Not thread-safe.
 *
 * <p>It includes these extensions from Ongaro's dissertation: PreVote with leader stickiness
 * (section 9.6), CheckQuorum, single-server membership changes (4.1), leadership transfer (3.10)
 * and ReadIndex (6.4).
 *
 * <p>In addition, the membership records a disk ID for each voter, and only votes and
 * acknowledgements with that ID count. A node that lost its disk could otherwise vote twice in a
 * term, or be counted for entries it no longer has.
 */
public final class Raft {
    private final NodeName self;
    private final long diskId;
    private final RaftLog log;
    private final MembershipHistory memberships;
    private final RaftElection election;
    private final RaftOutbox outbox = new RaftOutbox();

    /**
     * Creates a follower from its persistent state.
     *
     * @param diskId the ID of this node's data directory; never {@link RaftMember#UNKNOWN_DISK}
     * @param log the recovered log
     * @param initialMembership the members of a new cluster, all of which must be up to bootstrap
     *     it, or empty for a joining node. A membership in the log takes precedence. If all initial
     *     members lose their disks, they bootstrap a new cluster
     */
    public Raft(
            NodeName self,
            long diskId,
            RaftTiming timing,
            LogStorage log,
            HardStateStore hardState,
            RaftMembership initialMembership,
            RandomGenerator random,
            long now) {
        this.self = self;
        this.diskId = diskId;
        this.log = new RaftLog(log, initialMembership, diskId);
        this.memberships = this.log.memberships();
        this.election =
                new RaftElection(
                        self, diskId, timing, hardState, log, this.log, outbox, random, now);
    }

    // Events

    /** Processes a message from a peer. */
    public void step(NodeName from, RaftMessage message, long now) {
        if (election.exclusionReason() != null || !election.admit(from, message, now)) {
            return;
        }
        switch (message) {
            case RaftMessage.RequestVote request -> election.handleRequestVote(from, request, now);
            case RaftMessage.RequestVoteResponse vote ->
                    election.handleVoteResponse(from, vote, now);
            case RaftMessage.AppendEntries request -> {
                if (acceptLeaderOrReject(from, request.term(), request.sequence(), now)) {
                    RaftMessage.AppendEntriesResponse response = log.handleAppendEntries(request);
                    if (response.success()) {
                        outbox.sendAfterSync(from, response);
                    } else {
                        outbox.send(from, response);
                    }
                }
            }
            case RaftMessage.InstallSnapshot request -> {
                if (acceptLeaderOrReject(from, request.term(), request.sequence(), now)) {
                    log.handleInstallSnapshot(request)
                            .ifPresent(response -> outbox.sendAfterSync(from, response));
                }
            }
            case RaftMessage.AppendEntriesResponse response -> {
                LeaderRole leaderRole = election.leaderRole();
                if (response.term() > term()) {
                    election.becomeFollower(response.term(), now);
                } else if (leaderRole != null && response.term() == term()) {
                    leaderRole.onResponse(from, response, now);
                }
            }
            case RaftMessage.ReceiveInProgress receiveInProgress -> {
                LeaderRole leaderRole = election.leaderRole();
                if (leaderRole != null && receiveInProgress.term() == term()) {
                    leaderRole.onReceiveInProgress(from, receiveInProgress.diskId(), now);
                }
            }
            case RaftMessage.TimeoutNow timeoutNow -> {
                if (timeoutNow.term() == term() && from.equals(election.leader())) {
                    election.becomeCandidate(true, now);
                }
            }
            case RaftMessage.Excluded exclusion -> {
                if (exclusion.commitIndex() >= memberships.latestIndex()) {
                    election.exclude(exclusion.term(), exclusion.reason(), now);
                }
            }
        }
    }

    private boolean acceptLeaderOrReject(NodeName from, long term, long sequence, long now) {
        boolean accepted = election.acceptLeader(from, term, now);
        if (!accepted) {
            outbox.send(
                    from,
                    new RaftMessage.AppendEntriesResponse(term(), sequence, false, 0, diskId));
        }
        return accepted;
    }

    /**
     * Treats part of a large message as contact with its sender. On a slow link, one message can
     * take longer than an election timeout.
     */
    public void onPartialMessage(NodeName from, long now) {
        LeaderRole leaderRole = election.leaderRole();
        if (election.exclusionReason() != null) {
            return;
        }
        if (leaderRole != null) {
            leaderRole.onPartialMessage(from, now);
        } else if (election.isLeaderOrVotedFor(from)) {
            election.recordLeaderContact(now);
            outbox.send(from, new RaftMessage.ReceiveInProgress(term(), diskId));
        }
    }

    /**
     * Resets the election timer for a heartbeat that a {@link HeartbeatResponder} handled.
     *
     * @param answeredAt the time of the heartbeat, which may be in the past
     */
    public void onHeartbeatAnswered(NodeName from, long term, long answeredAt) {
        if (term == term() && from.equals(election.leader())) {
            election.recordLeaderContactIfNewer(answeredAt);
        }
    }

    /**
     * Appends commands to the leader's log.
     *
     * @return the position of the first, or empty if this node is not the leader or is transferring
     *     leadership
     */
    public Optional<LogPosition> propose(List<byte[]> commands) {
        LeaderRole leaderRole = election.leaderRole();
        return leaderRole == null || leaderRole.isTransferringLeadership()
                ? Optional.empty()
                : Optional.of(log.append(term(), LogEntry.Kind.COMMAND, commands));
    }

    /** Reports that all appended entries are durable. */
    public void onLogSynced() {
        LeaderRole leaderRole = election.leaderRole();
        if (leaderRole != null) {
            leaderRole.onSynced(log.last().index());
        }
    }

    /** Reports that the state machine has been restored from {@link #pendingSnapshot}. */
    public void onSnapshotInstalled(long now) {
        log.onSnapshotInstalled()
                .ifPresent(response -> {
                    NodeName from = election.leader();
                    if (from != null && response.term() == term()) {
                        outbox.sendAfterSync(from, response);
                    }
                    election.resetTimer(now);
                });
    }

    /**
     * Abandons {@link #pendingSnapshot}, for example because the node that holds its data is gone.
     * The leader will send another snapshot.
     */
    public void onSnapshotFailed() {
        log.onSnapshotFailed();
    }

    // Membership changes, leadership transfer and reads

    /**
     * Proposes a membership change. A node joins as a {@link RaftMember#learner}, possibly
     * replacing a node of the same name that lost its disk, and is promoted once it has caught up.
     * At most one voter can be removed at a time.
     *
     * @param next a membership derived from the current {@link #status}
     * @return the position of the configuration entry, or empty if this node is not the leader, the
     *     previous change is uncommitted, no active quorum would remain, or {@code next} is not a
     *     valid single change
     */
    public Optional<LogPosition> proposeMembership(RaftMembership next, long now) {
        return memberships.latest().canChangeTo(next)
                ? appendMembership(next, now)
                : Optional.empty();
    }

    private Optional<LogPosition> appendMembership(RaftMembership next, long now) {
        LeaderRole leaderRole = election.leaderRole();
        if (leaderRole == null || !leaderRole.canChangeTo(next, now)) {
            return Optional.empty();
        }
        log.append(term(), next);
        leaderRole.updateFollowers(now);
        return Optional.of(log.last());
    }

    /**
     * Starts a transfer to another voter, which gets TimeoutNow once its log is up to date. The
     * transfer is aborted after an election timeout. Returns false if it cannot start.
     */
    public boolean transferLeadership(NodeName to, long now) {
        LeaderRole leaderRole = election.leaderRole();
        if (leaderRole == null || to.equals(self) || !memberships.latest().isVoter(to)) {
            return false;
        }
        leaderRole.transferLeadership(to, now);
        return true;
    }

    /**
     * Starts a linearizable read at the current commit index. The read may be served once {@link
     * #isReadConfirmed} returns true.
     *
     * @return empty if this node is not the leader or has not yet committed an entry in its term
     */
    public Optional<ReadState> readIndex(long now) {
        LeaderRole leaderRole = election.leaderRole();
        return leaderRole == null || !leaderRole.hasCommittedInTerm()
                ? Optional.empty()
                : Optional.of(
                        new ReadState(
                                log.positionAt(log.commitIndex()),
                                term(),
                                leaderRole.startRead(now)));
    }

    /**
     * Returns true if a quorum has confirmed that this node was still the leader when the read
     * started.
     */
    public boolean isReadConfirmed(ReadState readState) {
        LeaderRole leaderRole = election.leaderRole();
        return leaderRole != null
                && term() == readState.term()
                && leaderRole.isReadConfirmed(readState.sequence());
    }

    // Outputs and state

    /** Runs the timers, advances the commit index, and returns the messages to send. */
    public ReadyMessages tick(long now) {
        LeaderRole leaderRole = election.leaderRole();
        if (leaderRole != null) {
            tickLeader(leaderRole, now);
        } else {
            election.tick(now);
        }
        if (election.exclusionReason() != null) {
            outbox.clear();
        }
        return outbox.drain();
    }

    /**
     * Returns a responder for heartbeats if this node is following a leader. It may be used once
     * the log is synced, and stays valid until the term or the leader changes.
     */
    public Optional<HeartbeatResponder> heartbeatResponder() {
        NodeName leader = election.leader();
        boolean isFollowing =
                election.leaderRole() == null
                        && election.exclusionReason() == null
                        && log.pendingSnapshot().isEmpty();
        return leader != null && isFollowing
                ? Optional.of(
                        new HeartbeatResponder(
                                leader, term(), log.last(), log.commitIndex(), diskId))
                : Optional.empty();
    }

    /** Returns the time at which {@link #tick} must be called if no event arrives. */
    public long nextDeadline() {
        LeaderRole leaderRole = election.leaderRole();
        return leaderRole == null ? election.deadline() : leaderRole.nextDeadline();
    }

    /** Returns the commit index. Apply entries up to it only after the log is synced. */
    public long commitIndex() {
        return log.commitIndex();
    }

    /**
     * Returns the snapshot that the driver must restore, if any. Until {@link #onSnapshotInstalled}
     * or {@link #onSnapshotFailed} is called, this node accepts no entries and does not campaign.
     */
    public Optional<RaftSnapshot> pendingSnapshot() {
        return log.pendingSnapshot();
    }

    /**
     * Returns the reason why this node was excluded from the cluster, if it was. An excluded node
     * sends no messages.
     */
    public Optional<Reason> exclusionReason() {
        return Optional.ofNullable(election.exclusionReason());
    }

    /** Returns true if this node is the leader and has committed an entry in its term. */
    public boolean isEstablishedLeader() {
        LeaderRole leaderRole = election.leaderRole();
        return leaderRole != null && leaderRole.hasCommittedInTerm();
    }

    /** Returns {@code currentTerm}. */
    public long term() {
        return election.term();
    }

    /** Returns the leader of the current term, if known. */
    public Optional<NodeName> leader() {
        return Optional.ofNullable(election.leader());
    }

    /**
     * Returns the voters that did not respond to the previous campaign. Empty while a leader is
     * known.
     */
    public List<NodeName> unresponsiveVoters() {
        return election.unresponsiveVoters();
    }

    /** Returns the latest membership, which may be uncommitted. */
    public RaftMembership membership() {
        return memberships.latest();
    }

    /** Returns the log index of the latest membership, or 0 if it comes from the settings. */
    public long membershipIndex() {
        return memberships.latestIndex();
    }

    /**
     * Returns the membership at a committed index that {@link #compactMemberships} has not
     * discarded.
     */
    public RaftMembership membershipAt(long index) {
        return memberships.at(index).getValue();
    }

    /** Discards the membership history that a snapshot at {@code index} makes unnecessary. */
    public void compactMemberships(long index) {
        memberships.compact(index);
    }

    public RaftStatus status(long now) {
        LeaderRole leaderRole = election.leaderRole();
        return new RaftStatus(
                self,
                election.role(),
                term(),
                leader(),
                log.commitIndex(),
                log.last(),
                memberships.latest(),
                memberships.latestIndex(),
                leaderRole == null ? Map.of() : leaderRole.progress(now));
    }

    private void tickLeader(LeaderRole leaderRole, long now) {
        if (!leaderRole.isQuorumActive(now)) {
            election.becomeFollower(term(), now);
            return;
        }
        log.commitTo(leaderRole.advanceCommitIndex(now));
        if (memberships.latestIndex() <= log.commitIndex() && !memberships.latest().isVoter(self)) {
            leaderRole.transferToBestFollower(now);
        }
        leaderRole.promoteLearner(now).ifPresent(next -> appendMembership(next, now));
        leaderRole.sendPending(now);
    }
}
