package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.RaftMessage.AppendEntriesResponse;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Tests a single leader with hand-written responses. Nodes a, b and c have the disk IDs 1, 2 and 3.
 * A response with another ID comes from a node that lost its data directory, and must not count.
 */
class RaftLeaderTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName C = new NodeName("c");
    private static final long NOW = Duration.ofSeconds(5).toNanos();

    private final MemoryLogStorage log = new MemoryLogStorage((before, entry) -> {});
    private Raft raft;

    /** Elects node a in term 2, with an entry from term 1 that no other node has. */
    @BeforeEach
    void becomeLeader() {
        RaftMembership membership =
                RaftMembership.NONE.with(voter(A, 1)).with(voter(B, 2)).with(voter(C, 3));
        log.append(List.of(new LogEntry(new LogPosition(1, 1), LogEntry.Kind.NO_OP, new byte[0])));
        MemoryHardStateStore hardState = new MemoryHardStateStore((term, vote) -> {});
        hardState.save(1, Optional.of(A));
        RaftTiming timing = new RaftTiming(Duration.ofSeconds(1), Duration.ofMillis(100));
        raft = new Raft(A, 1, timing, log, hardState, membership, new Random(1), 0);
        raft.tick(NOW);
        raft.step(B, new RaftMessage.RequestVoteResponse(2, true, true, 2), NOW);
        raft.step(B, new RaftMessage.RequestVoteResponse(2, false, true, 2), NOW);
        tickAndSync();
    }

    @Test
    void doesNotCommitEarlierTermByCountingReplicas() {
        acknowledge(B, 2, 1);
        assertThat(raft.commitIndex()).isZero();
        acknowledge(B, 2, 2);
        assertThat(raft.commitIndex()).isEqualTo(2);
    }

    @Test
    void ignoresAcknowledgementWithWrongDiskId() {
        acknowledge(B, 7, 2);
        assertThat(raft.commitIndex()).isZero();
    }

    @Test
    void rejectsMembershipChangeBeforeFirstCommitInTerm() {
        RaftMembership fewer = raft.status(NOW).membership().without(C);
        assertThat(raft.proposeMembership(fewer, NOW)).isEmpty();
        acknowledge(B, 2, 2);
        assertThat(raft.proposeMembership(fewer, NOW)).isPresent();
    }

    @Test
    void removesOnlyOneVoterAtATime() {
        acknowledge(B, 2, 2);
        RaftMembership all = raft.status(NOW).membership();
        assertThat(raft.proposeMembership(all.without(B).without(C), NOW)).isEmpty();
        assertThat(
                        raft.proposeMembership(
                                all.with(
                                        RaftMember.initialVoter(
                                                SimulatedRaftCluster.address(new NodeName("d")))),
                                NOW))
                .isEmpty();
        assertThat(raft.proposeMembership(all.without(B), NOW)).isPresent();
        assertThat(raft.proposeMembership(all.without(B).without(C), NOW)).isEmpty();
    }

    @Test
    void rejectsRemovalThatLeavesNoActiveQuorum() {
        acknowledge(B, 2, 2);
        RaftMembership all = raft.status(NOW).membership();
        long later = NOW + Duration.ofMillis(900).toNanos();
        raft.step(B, new AppendEntriesResponse(2, 1, true, 2, 2), later);
        long afterTimeout = NOW + Duration.ofMillis(1_100).toNanos();
        assertThat(raft.proposeMembership(all.without(B), afterTimeout)).isEmpty();
        assertThat(raft.proposeMembership(all.without(C), afterTimeout)).isPresent();
    }

    @Test
    void confirmsReadOnlyWithResponsesToLaterRequests() {
        acknowledge(B, 2, 2);
        ReadState readState = raft.readIndex(NOW).orElseThrow();
        raft.step(B, new AppendEntriesResponse(2, readState.sequence(), true, 2, 2), NOW);
        assertThat(raft.isReadConfirmed(readState)).isFalse();
        raft.step(B, new AppendEntriesResponse(2, readState.sequence() + 1, true, 2, 2), NOW);
        assertThat(raft.isReadConfirmed(readState)).isTrue();
    }

    @Test
    void readContactsFastestQuorumFirstThenAllVoters() {
        replicateWithLatency(B, 5);
        replicateWithLatency(C, 1);
        assertThat(raft.readIndex(NOW)).isPresent();
        assertThat(recipientsAt(NOW)).containsExactly(C);
        assertThat(recipientsAt(NOW + Duration.ofMillis(1).toNanos())).isEmpty();
        assertThat(recipientsAt(NOW + Duration.ofMillis(2).toNanos())).containsExactly(B);
    }

    /** Commits a command that the follower acknowledges after {@code millis}. */
    private void replicateWithLatency(NodeName follower, int millis) {
        raft.propose(List.of(new byte[0]));
        long sequence = 0;
        for (OutboundMessage outbound : raft.tick(NOW).immediate()) {
            if (outbound.to().equals(follower)
                    && outbound.message() instanceof RaftMessage.AppendEntries append) {
                sequence = append.sequence();
            }
        }
        log.sync();
        raft.onLogSynced();
        long diskId = follower.equals(B) ? 2 : 3;
        long ackTime = NOW + Duration.ofMillis(millis).toNanos();
        raft.step(
                follower,
                new AppendEntriesResponse(2, sequence, true, log.last().index(), diskId),
                ackTime);
        raft.tick(ackTime);
    }

    private List<NodeName> recipientsAt(long now) {
        return raft.tick(now).immediate().stream().map(OutboundMessage::to).toList();
    }

    @Test
    void resetsProgressOfReplacedNode() {
        acknowledge(B, 2, 2);
        acknowledge(C, 3, 2);
        RaftMembership next =
                raft.status(NOW)
                        .membership()
                        .with(RaftMember.learner(SimulatedRaftCluster.address(C)));
        raft.proposeMembership(next, NOW);
        acknowledge(B, 2, 3);
        raft.step(C, new AppendEntriesResponse(2, 1, true, 2, 3), NOW);
        tickAndSync();
        assertThat(raft.status(NOW).progress().get(C).matchIndex()).isZero();
        assertThat(raft.status(NOW).membership()).isEqualTo(next);
    }

    private void acknowledge(NodeName from, long diskId, long matchIndex) {
        raft.step(from, new AppendEntriesResponse(2, 1, true, matchIndex, diskId), NOW);
        tickAndSync();
    }

    private void tickAndSync() {
        raft.tick(NOW);
        log.sync();
        raft.onLogSynced();
        raft.tick(NOW);
    }

    private static RaftMember voter(NodeName id, long diskId) {
        return new RaftMember(SimulatedRaftCluster.address(id), true, diskId);
    }
}
