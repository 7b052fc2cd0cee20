package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.RaftMessage.Excluded.Reason;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Scenario tests on small clusters in virtual time, with all Raft invariants checked throughout.
 *
 * <p>A node that loses its disk returns with a new disk ID, and is excluded until it is added
 * again. The first election records these IDs, so it needs the votes of all initial nodes.
 */
class RaftTest {
    /** The longest time an election takes, plus a margin. */
    private static final Duration MAX_ELECTION_TIME = Duration.ofMillis(2_200);

    private static final Duration SHORT_WAIT = Duration.ofMillis(100);
    private static final Duration LONG_WAIT = Duration.ofSeconds(20);

    private SimulatedRaftCluster cluster = SimulatedRaftCluster.of(3);

    @Test
    void bootstrapsOnlyWhenAllInitialNodesAreUp() {
        SimulatedRaftNode late = cluster.node(new NodeName("c"));
        late.crash();
        cluster.run(LONG_WAIT);
        assertThat(cluster.leader()).isEmpty();
        late.start();
        assertWithin(MAX_ELECTION_TIME, () -> cluster.leader().isPresent());
    }

    @Test
    void replacesCrashedLeader() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        leader.crash();
        assertWithin(MAX_ELECTION_TIME, () -> cluster.leader().isPresent());
    }

    @Test
    void leaderWithoutQuorumStepsDown() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        isolate(leader);
        assertWithin(MAX_ELECTION_TIME, () -> !leader.considersItselfLeader());
    }

    @Test
    void rejoiningPartitionedNodeDoesNotDisruptLeader() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        isolate(followerOf(leader));
        cluster.run(LONG_WAIT);
        cluster.network().heal();
        cluster.run(LONG_WAIT);
        assertThat(cluster.awaitStableLeader()).isSameAs(leader);
        assertThat(leader.term()).isEqualTo(1);
    }

    @Test
    void laggingFollowerInstallsSnapshot() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        SimulatedRaftNode follower = followerOf(leader);
        follower.crash();
        write(500);
        follower.start();
        cluster.awaitStableLeader();
        assertThat(follower.appliedIndex()).isEqualTo(leader.appliedIndex()).isGreaterThan(500);
        assertThat(cluster.checker().observedTypes()).contains(RaftMessage.InstallSnapshot.class);
    }

    @Test
    void voteOfNodeThatLostItsDiskDoesNotCount() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        SimulatedRaftNode wiped = followerOf(leader);
        wiped.loseDisk(wiped.initialMembership());
        leader.crash();
        cluster.run(LONG_WAIT);
        assertThat(cluster.leader()).isEmpty();
        leader.start();
        assertWithin(MAX_ELECTION_TIME, () -> cluster.leader().isPresent());
        assertWithin(
                MAX_ELECTION_TIME,
                () -> wiped.exclusionReason().equals(Optional.of(Reason.DISK_MISMATCH)));
    }

    @Test
    void nodeThatLostItsDiskRejoinsUnderSameName() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        SimulatedRaftNode wiped = followerOf(leader);
        write(100);
        wiped.loseDisk(RaftMembership.NONE);
        leader.changeMembership(membership ->
                membership.with(RaftMember.learner(SimulatedRaftCluster.address(wiped.id()))));
        assertWithin(
                MAX_ELECTION_TIME,
                () ->
                        leader.membership().find(wiped.id()).orElseThrow().diskId()
                                == wiped.diskId());
        cluster.awaitStableLeader();
        assertThat(leader.membership().voters()).hasSize(3);
    }

    @Test
    void promotesLearnerUnderContinuousWrites() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        join("d", leader);
        for (int i = 0; i < 100; i++) {
            write(300);
            cluster.run(Duration.ofMillis(10));
        }
        assertThat(leader.membership().isVoter(new NodeName("d"))).isTrue();
    }

    @Test
    void growsFromOneNodeToThreeAndShrinksBack() {
        cluster = SimulatedRaftCluster.of(1);
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        join("b", leader);
        assertWithin(MAX_ELECTION_TIME, () -> leader.membership().voters().size() == 2);
        cluster.awaitStableLeader();
        join("c", leader);
        assertWithin(MAX_ELECTION_TIME, () -> leader.membership().voters().size() == 3);
        cluster.awaitStableLeader();
        remove("a", leader);
        assertWithin(SHORT_WAIT, () -> cluster.leader().filter(next -> next != leader).isPresent());
        assertThat(leader.exclusionReason()).contains(Reason.REMOVED);
        SimulatedRaftNode next = cluster.awaitStableLeader();
        remove(followerOf(next).id().value(), next);
        assertWithin(SHORT_WAIT, () -> next.membership().all().size() == 1);
        cluster.awaitStableLeader();
    }

    @Test
    void nodeWithUncommittedRemovalCanStillBeElected() {
        cluster = SimulatedRaftCluster.of(2);
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        SimulatedRaftNode other = followerOf(leader);
        isolate(leader);
        remove(leader.id().value(), leader);
        cluster.run(SHORT_WAIT);
        leader.restart();
        cluster.network().heal();
        assertWithin(LONG_WAIT, other::isEstablishedLeader);
        assertThat(other.membership().all()).hasSize(1);
    }

    @Test
    void notifiesNodeThatMissedItsRemoval() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        SimulatedRaftNode removed = followerOf(leader);
        removed.crash();
        remove(removed.id().value(), leader);
        cluster.run(SHORT_WAIT);
        removed.start();
        assertWithin(
                MAX_ELECTION_TIME,
                () -> removed.exclusionReason().equals(Optional.of(Reason.REMOVED)));
    }

    /** A peer with a stale membership must not exclude a re-added node repeatedly. */
    @Test
    void restartedRemovedNodeWaitsForLeaderInsteadOfCampaigning() {
        cluster = SimulatedRaftCluster.of(2);
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        SimulatedRaftNode other = followerOf(leader);
        remove(leader.id().value(), leader);
        assertWithin(SHORT_WAIT, other::isEstablishedLeader);
        leader.restart();
        cluster.run(SHORT_WAIT);
        assertThat(leader.exclusionReason()).isEmpty();
    }

    @Test
    void transfersLeadershipPromptlyBetweenTwoNodes() {
        cluster = SimulatedRaftCluster.of(2);
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        SimulatedRaftNode next = followerOf(leader);
        write(10);
        leader.transferLeadership(next.id());
        assertWithin(SHORT_WAIT, next::isEstablishedLeader);
    }

    @Test
    void abortsTransferToCrashedNode() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        SimulatedRaftNode dead = followerOf(leader);
        dead.crash();
        leader.transferLeadership(dead.id());
        cluster.run(MAX_ELECTION_TIME);
        long before = leader.appliedIndex();
        write(1);
        cluster.run(SHORT_WAIT);
        assertThat(leader.appliedIndex()).isEqualTo(before + 1);
    }

    @Test
    void deposedLeaderServesNoReads() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        isolate(leader);
        leader.read(1);
        cluster.run(LONG_WAIT);
        assertThat(cluster.checker().observedTypes())
                .contains(RaftTraceEvent.ReadStarted.class)
                .doesNotContain(RaftTraceEvent.ReadCompleted.class);
    }

    @Test
    void readDoesNotWaitForHeartbeatInterval() {
        cluster.awaitStableLeader().read(1);
        assertWithin(
                Duration.ofMillis(10),
                () ->
                        cluster.checker()
                                .observedTypes()
                                .contains(RaftTraceEvent.ReadCompleted.class));
    }

    private void assertWithin(Duration timeout, BooleanSupplier condition) {
        assertThat(cluster.runUntil(condition, timeout))
                .as("within %s:%n%s", timeout, cluster)
                .isTrue();
    }

    private void isolate(SimulatedRaftNode node) {
        cluster.network()
                .isolate(node.id(), cluster.nodes().stream().map(SimulatedRaftNode::id).toList());
    }

    private SimulatedRaftNode followerOf(SimulatedRaftNode leader) {
        return cluster.nodes().stream()
                .filter(node -> node != leader && leader.membership().isVoter(node.id()))
                .findFirst()
                .orElseThrow();
    }

    private void write(int commands) {
        SimulatedRaftNode leader = cluster.leader().orElseThrow();
        for (int i = 0; i < commands; i++) {
            leader.propose(i);
        }
        cluster.run(Duration.ofMillis(1));
    }

    private void join(String name, SimulatedRaftNode leader) {
        NodeName id = new NodeName(name);
        cluster.add(id, RaftMembership.NONE);
        leader.changeMembership(membership ->
                membership.with(RaftMember.learner(SimulatedRaftCluster.address(id))));
    }

    private void remove(String name, SimulatedRaftNode leader) {
        leader.changeMembership(membership -> membership.without(new NodeName(name)));
    }
}
