package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/**
 * Tests links so slow that one AppendEntries request takes longer than an election timeout.
 */
class NarrowLinksTest {
    private static final long CARRYING = Duration.ofMillis(3_500).toNanos();
    private static final int COMMANDS = 60;

    @Test
    void theLeaderStaysWhileItsEntriesAreOnTheirWay() {
        SimulatedCluster cluster = SimulatedCluster.of(3);
        SimulatedNode leader = cluster.settle();
        long term = leader.term();
        long applied = leader.applied();
        cluster.network().become(Network.Quality.narrow(CARRYING));
        for (int command = 1; command <= COMMANDS; command++) {
            leader.propose(command);
            cluster.run(Duration.ofMillis(500));
        }
        cluster.run(Duration.ofSeconds(40));
        assertThat(leader.applied()).isEqualTo(applied + COMMANDS);
        assertThat(cluster.nodes()).allMatch(node -> node.term() == term);
    }
}
