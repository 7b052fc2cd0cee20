package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.control.NodeName;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs three nodes under every combination of one-way link failures that leaves a connected quorum.
 */
class AsymmetricPartitionTest {
    private static final Duration RUN_TIME = Duration.ofSeconds(20);

    record Link(String from, String to) {}

    /** Each link is adjacent to its reverse. */
    private static final List<Link> LINKS =
            List.of(
                    new Link("a", "b"),
                    new Link("b", "a"),
                    new Link("b", "c"),
                    new Link("c", "b"),
                    new Link("c", "a"),
                    new Link("a", "c"));

    static Stream<List<Link>> brokenLinkSets() {
        return IntStream.range(0, 1 << LINKS.size())
                .filter(AsymmetricPartitionTest::leavesConnectedPair)
                .mapToObj(mask ->
                        IntStream.range(0, LINKS.size())
                                .filter(link -> (mask >> link & 1) != 0)
                                .mapToObj(LINKS::get)
                                .toList());
    }

    private static boolean leavesConnectedPair(int mask) {
        return IntStream.of(0, 2, 4).anyMatch(pair -> (mask >> pair & 3) == 0);
    }

    @ParameterizedTest
    @MethodSource("brokenLinkSets")
    void connectedQuorumCommitsUnderStableLeader(List<Link> broken) {
        SimulatedRaftCluster cluster = SimulatedRaftCluster.of(3);
        cluster.awaitStableLeader();
        broken.forEach(link ->
                cluster.network().block(new NodeName(link.from()), new NodeName(link.to())));
        cluster.run(RUN_TIME);
        SimulatedRaftNode leader = cluster.leader().orElseThrow();
        long term = leader.term();
        long applied = leader.appliedIndex();
        leader.propose(1);
        cluster.run(RUN_TIME);
        assertThat(leader.appliedIndex()).isEqualTo(applied + 1);
        assertThat(cluster.nodes()).allMatch(node -> node.term() <= term);
    }
}
