package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.Message.Excluded.Reason;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Scenario tests on small clusters in virtual time, with all Raft invariants checked throughout.
 */
class RaftTest {
    /**
 * The longest time an election takes, plus a margin.
 */
    private static final Duration ELECTION = Duration.ofMillis(2_200);

    private static final Duration SOON = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofSeconds(20);

    private SimulatedCluster cluster = SimulatedCluster.of(3);

    @Test
    void aClusterBeginsOnceAllItsNodesAreThere() {
        SimulatedNode late = cluster.node(new NodeName("c"));
        late.crash();
        cluster.run(LONG);
        assertThat(cluster.leader()).isEmpty();
        late.start();
        within(ELECTION, () -> cluster.leader().isPresent());
    }

    @Test
    void aLeaderThatDiesIsReplaced() {
        SimulatedNode leader = cluster.settle();
        leader.crash();
        within(ELECTION, () -> cluster.leader().isPresent());
    }

    @Test
    void aLeaderWithoutMajorityStepsDown() {
        SimulatedNode leader = cluster.settle();
        cutOff(leader);
        within(ELECTION, () -> !leader.believesToLead());
    }

    @Test
    void aNodeThatWasCutOffDisturbsNobodyWhenItComesBack() {
        SimulatedNode leader = cluster.settle();
        cutOff(followerOf(leader));
        cluster.run(LONG);
        cluster.network().heal();
        cluster.run(LONG);
        assertThat(cluster.settle()).isSameAs(leader);
        assertThat(leader.term()).isEqualTo(1);
    }

    @Test
    void aNodeThatIsFarBehindTakesASnapshot() {
        SimulatedNode leader = cluster.settle();
        SimulatedNode follower = followerOf(leader);
        follower.crash();
        write(500);
        follower.start();
        cluster.settle();
        assertThat(follower.applied()).isEqualTo(leader.applied()).isGreaterThan(500);
        assertThat(cluster.witness().seen()).contains(Message.Install.class);
    }

    @Test
    void aNodeThatLostItsDiskDoesNotVote() {
        SimulatedNode leader = cluster.settle();
        SimulatedNode lost = followerOf(leader);
        lost.loseDisk(lost.founding());
        leader.crash();
        cluster.run(LONG);
        assertThat(cluster.leader()).isEmpty();
        leader.start();
        within(ELECTION, () -> cluster.leader().isPresent());
        within(ELECTION, () -> lost.excluded().equals(Optional.of(Reason.ANOTHER_DISK)));
    }

    @Test
    void aNodeThatLostItsDiskJoinsInItsOwnPlace() {
        SimulatedNode leader = cluster.settle();
        SimulatedNode lost = followerOf(leader);
        write(100);
        lost.loseDisk(Members.NONE);
        leader.change(members -> members.with(Member.joining(SimulatedCluster.peer(lost.id()))));
        within(
                ELECTION,
                () -> leader.members().find(lost.id()).orElseThrow().disk() == lost.disk());
        cluster.settle();
        assertThat(leader.members().voters()).hasSize(3);
    }

    @Test
    void aNodeThatJoinsVotesOnceItHasCaughtUpHoweverMuchIsWritten() {
        SimulatedNode leader = cluster.settle();
        join("d", leader);
        for (int i = 0; i < 100; i++) {
            write(300);
            cluster.run(Duration.ofMillis(10));
        }
        assertThat(leader.members().votes(new NodeName("d"))).isTrue();
    }

    @Test
    void oneNodeBecomesThreeAndOneAgain() {
        cluster = SimulatedCluster.of(1);
        SimulatedNode leader = cluster.settle();
        join("b", leader);
        within(ELECTION, () -> leader.members().voters().size() == 2);
        cluster.settle();
        join("c", leader);
        within(ELECTION, () -> leader.members().voters().size() == 3);
        cluster.settle();
        remove("a", leader);
        within(SOON, () -> cluster.leader().filter(next -> next != leader).isPresent());
        assertThat(leader.excluded()).contains(Reason.REMOVED);
        SimulatedNode next = cluster.settle();
        remove(followerOf(next).id().value(), next);
        within(SOON, () -> next.members().all().size() == 1);
        cluster.settle();
    }

    @Test
    void aNodeThatIsBeingRemovedLeadsWhileOnlyItHasEverything() {
        cluster = SimulatedCluster.of(2);
        SimulatedNode leader = cluster.settle();
        SimulatedNode other = followerOf(leader);
        cutOff(leader);
        remove(leader.id().value(), leader);
        cluster.run(SOON);
        leader.restart();
        cluster.network().heal();
        within(LONG, other::isLeading);
        assertThat(other.members().all()).hasSize(1);
    }

    @Test
    void aNodeThatMissedItsRemovalIsToldOfIt() {
        SimulatedNode leader = cluster.settle();
        SimulatedNode removed = followerOf(leader);
        removed.crash();
        remove(removed.id().value(), leader);
        cluster.run(SOON);
        removed.start();
        within(ELECTION, () -> removed.excluded().equals(Optional.of(Reason.REMOVED)));
    }

    /**
 * Regression test: a peer with a stale membership used to exclude a re-added node repeatedly.
 */
    @Test
    void aNodeThatIsAddedAgainWaitsForTheLeaderBeforeItAsksAnybodyElse() {
        cluster = SimulatedCluster.of(2);
        SimulatedNode leader = cluster.settle();
        SimulatedNode other = followerOf(leader);
        remove(leader.id().value(), leader);
        within(SOON, other::isLeading);
        leader.restart();
        cluster.run(SOON);
        assertThat(leader.excluded()).isEmpty();
    }

    @Test
    void twoNodesHandOverAtOnce() {
        cluster = SimulatedCluster.of(2);
        SimulatedNode leader = cluster.settle();
        SimulatedNode next = followerOf(leader);
        write(10);
        leader.handOver(next.id());
        within(SOON, next::isLeading);
    }

    @Test
    void handingOverToADeadNodeIsGivenUp() {
        SimulatedNode leader = cluster.settle();
        SimulatedNode dead = followerOf(leader);
        dead.crash();
        leader.handOver(dead.id());
        cluster.run(ELECTION);
        long before = leader.applied();
        write(1);
        cluster.run(SOON);
        assertThat(leader.applied()).isEqualTo(before + 1);
    }

    @Test
    void aDeposedLeaderAnswersNoRead() {
        SimulatedNode leader = cluster.settle();
        cutOff(leader);
        leader.read(1);
        cluster.run(LONG);
        assertThat(cluster.witness().seen())
                .contains(Fact.ReadBegun.class)
                .doesNotContain(Fact.ReadAnswered.class);
    }

    @Test
    void aReadDoesNotWaitForAHeartbeat() {
        cluster.settle().read(1);
        within(
                Duration.ofMillis(10),
                () -> cluster.witness().seen().contains(Fact.ReadAnswered.class));
    }

    private void within(Duration time, BooleanSupplier condition) {
        assertThat(cluster.runUntil(condition, time)).as("within %s:%n%s", time, cluster).isTrue();
    }

    private void cutOff(SimulatedNode node) {
        cluster.network()
                .cutOff(node.id(), cluster.nodes().stream().map(SimulatedNode::id).toList());
    }

    private SimulatedNode followerOf(SimulatedNode leader) {
        return cluster.nodes().stream()
                .filter(node -> node != leader && leader.members().votes(node.id()))
                .findFirst()
                .orElseThrow();
    }

    private void write(int commands) {
        SimulatedNode leader = cluster.leader().orElseThrow();
        for (int i = 0; i < commands; i++) {
            leader.propose(i);
        }
        cluster.run(Duration.ofMillis(1));
    }

    private void join(String name, SimulatedNode leader) {
        NodeName id = new NodeName(name);
        cluster.add(id, Members.NONE);
        leader.change(members -> members.with(Member.joining(SimulatedCluster.peer(id))));
    }

    private void remove(String name, SimulatedNode leader) {
        leader.change(members -> members.without(new NodeName(name)));
    }
}
