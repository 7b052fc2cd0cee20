package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.RaftMessage.AppendEntriesResponse;
import dev.portolan.control.raft.RaftMessage.Excluded.Reason;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Tests a single follower, node c, with hand-written messages.
 *
 * <p>Two features go beyond standard Raft. The heartbeat responder answers heartbeats outside the
 * Raft thread, and must respond as Raft would. An {@code Excluded} message silences a node that was
 * removed, or whose disk ID shows that it lost its data directory.
 */
class RaftFollowerTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName C = new NodeName("c");
    private static final NodeName D = new NodeName("d");
    private static final long DISK_ID = 3;

    private final MemoryLogStorage log = new MemoryLogStorage((prevLog, entry) -> {});
    private final Raft raft =
            new Raft(
                    C,
                    DISK_ID,
                    new RaftTiming(Duration.ofSeconds(1), Duration.ofMillis(100)),
                    log,
                    new MemoryHardStateStore((term, vote) -> {}),
                    voters(A, B, C),
                    new Random(1),
                    0);

    @Test
    void replacesConflictingEntriesWithNewLeaders() {
        appendEntries(A, 1, LogPosition.START, entry(1, 1), entry(2, 1), entry(3, 1));
        appendEntries(B, 2, new LogPosition(1, 1), entry(2, 2), entry(3, 2));
        assertThat(log.last()).isEqualTo(new LogPosition(3, 2));
        assertThat(log.term(2)).isEqualTo(2);
    }

    @Test
    void dropsAcknowledgementOfReplacedEntries() {
        appendEntries(A, 1, LogPosition.START, entry(1, 1), entry(2, 1));
        appendEntries(B, 2, LogPosition.START, entry(1, 2));
        assertThat(raft.tick(0).afterSync())
                .containsExactly(
                        new OutboundMessage(B, new AppendEntriesResponse(2, 1, true, 1, DISK_ID)));
    }

    @Test
    void delayedAppendEntriesDoesNotTruncateLog() {
        appendEntries(A, 1, LogPosition.START, entry(1, 1), entry(2, 1));
        appendEntries(A, 1, LogPosition.START, entry(1, 1));
        assertThat(log.last().index()).isEqualTo(2);
    }

    @Test
    void commitsOnlyEntriesThatMatchCurrentLeader() {
        appendEntries(A, 1, LogPosition.START, entry(1, 1), entry(2, 1), entry(3, 1));
        raft.step(B, new RaftMessage.AppendEntries(2, 1, new LogPosition(1, 1), List.of(), 3), 0);
        assertThat(raft.commitIndex()).isEqualTo(1);
    }

    @Test
    void doesNotRewindLeaderWhileInstallingSnapshot() {
        RaftSnapshot snapshot =
                new RaftSnapshot(new LogPosition(10, 1), voters(A, B, C), new byte[0]);
        raft.step(A, new RaftMessage.InstallSnapshot(1, 1, snapshot), 0);
        raft.step(A, new RaftMessage.AppendEntries(1, 2, new LogPosition(10, 1), List.of(), 10), 0);
        assertThat(raft.tick(0).immediate())
                .containsExactly(
                        new OutboundMessage(
                                A, new AppendEntriesResponse(1, 2, false, 10, DISK_ID)));
        raft.onSnapshotInstalled(0);
        assertThat(raft.tick(0).afterSync())
                .containsExactly(
                        new OutboundMessage(A, new AppendEntriesResponse(1, 1, true, 10, DISK_ID)));
    }

    @Test
    void reportsLastIndexAfterSnapshotFails() {
        RaftSnapshot snapshot =
                new RaftSnapshot(new LogPosition(10, 1), voters(A, B, C), new byte[0]);
        raft.step(A, new RaftMessage.InstallSnapshot(1, 1, snapshot), 0);
        raft.onSnapshotFailed();
        raft.step(A, new RaftMessage.AppendEntries(1, 2, new LogPosition(10, 1), List.of(), 10), 0);
        assertThat(raft.tick(0).immediate())
                .containsExactly(
                        new OutboundMessage(A, new AppendEntriesResponse(1, 2, false, 0, DISK_ID)));
    }

    @Test
    void responderAnswersOnlyPlainHeartbeatsAndMatchesRaft() {
        commitTwoEntries();
        HeartbeatResponder responder = raft.heartbeatResponder().orElseThrow();
        RaftMessage.AppendEntries heartbeat =
                new RaftMessage.AppendEntries(1, 7, new LogPosition(2, 1), List.of(), 2);
        raft.step(A, heartbeat, 0);
        assertThat(responder.respond(A, heartbeat))
                .contains(raft.tick(0).afterSync().getLast().message());

        LogPosition end = new LogPosition(2, 1);
        assertThat(
                        List.of(
                                new RaftMessage.AppendEntries(2, 7, end, List.of(), 2),
                                new RaftMessage.AppendEntries(
                                        1, 7, new LogPosition(1, 1), List.of(), 2),
                                new RaftMessage.AppendEntries(1, 7, end, List.of(entry(3, 1)), 2),
                                new RaftMessage.AppendEntries(1, 7, end, List.of(), 3),
                                new RaftMessage.TimeoutNow(1)))
                .allSatisfy(message -> assertThat(responder.respond(A, message)).isEmpty());
        assertThat(responder.respond(B, heartbeat)).isEmpty();
    }

    @Test
    void responderIsInvalidInNewTerm() {
        commitTwoEntries();
        HeartbeatResponder responder = raft.heartbeatResponder().orElseThrow();
        assertThat(responder.hasSameLeaderAndTerm(raft.heartbeatResponder())).isTrue();
        requestVote(B, new LogPosition(2, 1));
        assertThat(responder.hasSameLeaderAndTerm(raft.heartbeatResponder())).isFalse();
    }

    @Test
    void heartbeatAnsweredByResponderResetsElectionTimer() {
        commitTwoEntries();
        long later = Duration.ofSeconds(10).toNanos();
        raft.onHeartbeatAnswered(A, 1, later);
        assertThat(raft.tick(later).immediate()).isEmpty();
        assertThat(raft.nextDeadline()).isGreaterThan(later);
        raft.onHeartbeatAnswered(A, 0, 2 * later);
        raft.onHeartbeatAnswered(B, 1, 2 * later);
        assertThat(raft.nextDeadline()).isLessThan(2 * later);
    }

    @Test
    void candidateStepsDownOnAppendEntries() {
        raft.tick(Duration.ofSeconds(10).toNanos());
        assertThat(raft.status(0).role()).isEqualTo(RaftStatus.Role.CANDIDATE);
        appendEntries(A, 0, LogPosition.START);
        assertThat(raft.status(0).role()).isEqualTo(RaftStatus.Role.FOLLOWER);
    }

    @Test
    void deniesVoteToCandidateWithStaleLog() {
        appendEntries(A, 1, LogPosition.START, entry(1, 1), entry(2, 1));
        assertThat(requestVote(B, new LogPosition(1, 1)))
                .contains(
                        new OutboundMessage(
                                B, new RaftMessage.RequestVoteResponse(2, false, false, DISK_ID)));
    }

    @Test
    void grantsVoteToUnknownCandidateWithNewerLog() {
        commitTwoEntries();
        assertThat(requestVote(D, new LogPosition(5, 1)))
                .contains(
                        new OutboundMessage(
                                D, new RaftMessage.RequestVoteResponse(2, false, true, DISK_ID)));
    }

    /**
     * The message carries the commit index, because a removed node may hold a membership that was
     * never committed.
     */
    @Test
    void exclusionCarriesCommitIndex() {
        commitTwoEntries();
        assertThat(requestVote(D, new LogPosition(1, 1)))
                .contains(new OutboundMessage(D, new RaftMessage.Excluded(1, 2, Reason.REMOVED)));
    }

    @Test
    void doesNotBecomeLeaderWithMismatchedDiskId() {
        RaftMembership alone =
                RaftMembership.NONE.with(
                        new RaftMember(SimulatedRaftCluster.address(C), true, DISK_ID + 1));
        appendEntries(
                A,
                1,
                LogPosition.START,
                new LogEntry(
                        new LogPosition(1, 1),
                        LogEntry.Kind.CONF_CHANGE,
                        RaftMembership.CODEC.encode(alone)));
        raft.tick(Duration.ofSeconds(10).toNanos());
        assertThat(raft.status(0).role()).isNotEqualTo(RaftStatus.Role.LEADER);
    }

    @Test
    void acceptsExclusionAtIndexOfItsOwnMembership() {
        RaftMembership others =
                voters(A, B)
                        .with(new RaftMember(SimulatedRaftCluster.address(C), true, DISK_ID + 1));
        byte[] payload = RaftMembership.CODEC.encode(others);
        appendEntries(
                A,
                1,
                LogPosition.START,
                new LogEntry(new LogPosition(1, 1), LogEntry.Kind.CONF_CHANGE, payload));
        Reason reason = Reason.DISK_MISMATCH;
        raft.step(A, new RaftMessage.Excluded(1, 1, reason), 0);
        assertThat(raft.exclusionReason()).contains(reason);
    }

    @Test
    void sendsNothingOnceExcluded() {
        appendEntries(A, 1, LogPosition.START, entry(1, 1));
        raft.step(A, new RaftMessage.Excluded(1, 7, Reason.REMOVED), 0);
        raft.step(B, new RaftMessage.RequestVote(2, new LogPosition(5, 1), false, false, 2), 0);
        assertThat(raft.tick(Duration.ofSeconds(10).toNanos()))
                .isEqualTo(new ReadyMessages(List.of(), List.of()));
    }

    @Test
    void aRemovedNodeNeitherStopsThisNodeNorReplacesItsLeader() {
        commitTwoEntries();

        appendEntries(D, 9, new LogPosition(2, 1), entry(3, 9));
        raft.step(D, new RaftMessage.RequestVote(9, new LogPosition(9, 9), false, true, 4), 0);
        for (long now : List.of(0L, Duration.ofSeconds(10).toNanos())) {
            raft.step(D, new AppendEntriesResponse(9, 1, false, 0, 4), now);
            raft.step(D, new RaftMessage.Excluded(9, 9, Reason.REMOVED), now);
        }

        assertThat(raft.exclusionReason()).isEmpty();
        assertThat(raft.leader()).contains(A);
        assertThat(raft.term()).isEqualTo(1);
        assertThat(log.last()).isEqualTo(new LogPosition(2, 1));
    }

    private void commitTwoEntries() {
        byte[] membership = RaftMembership.CODEC.encode(voters(A, B, C));
        LogEntry first = new LogEntry(new LogPosition(1, 1), LogEntry.Kind.CONF_CHANGE, membership);
        appendEntries(A, 1, LogPosition.START, first, entry(2, 1));
        raft.step(A, new RaftMessage.AppendEntries(1, 2, new LogPosition(2, 1), List.of(), 2), 0);
        raft.tick(0);
    }

    /**
     * Delivers a RequestVote long after the election timeout and returns the follower's messages.
     */
    private List<OutboundMessage> requestVote(NodeName candidate, LogPosition last) {
        long later = Duration.ofSeconds(10).toNanos();
        long diskId = candidate.equals(B) ? 2 : 4;
        raft.step(candidate, new RaftMessage.RequestVote(2, last, false, false, diskId), later);
        return raft.tick(later).immediate();
    }

    private void appendEntries(
            NodeName leader, long term, LogPosition prevLog, LogEntry... entries) {
        raft.step(leader, new RaftMessage.AppendEntries(term, 1, prevLog, List.of(entries), 0), 0);
    }

    private static LogEntry entry(long index, long term) {
        return new LogEntry(new LogPosition(index, term), LogEntry.Kind.COMMAND, new byte[0]);
    }

    private static RaftMembership voters(NodeName... names) {
        RaftMembership membership = RaftMembership.NONE;
        for (NodeName name : names) {
            membership =
                    membership.with(
                            new RaftMember(
                                    SimulatedRaftCluster.address(name),
                                    true,
                                    membership.all().size() + 1));
        }
        return membership;
    }
}
