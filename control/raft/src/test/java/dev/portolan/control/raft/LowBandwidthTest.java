package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/** Tests links so slow that one AppendEntries request takes longer than an election timeout. */
class LowBandwidthTest {
    private static final long TRANSFER_NANOS = Duration.ofMillis(3_500).toNanos();
    private static final int COMMANDS = 60;

    @Test
    void keepsLeaderWhileLargeMessagesAreInFlight() {
        SimulatedRaftCluster cluster = SimulatedRaftCluster.of(3);
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        long term = leader.term();
        long applied = leader.appliedIndex();
        cluster.network().setQuality(SimulatedRaftNetwork.Quality.lowBandwidth(TRANSFER_NANOS));
        for (int command = 1; command <= COMMANDS; command++) {
            leader.propose(command);
            cluster.run(Duration.ofMillis(500));
        }
        cluster.run(Duration.ofSeconds(40));
        assertThat(leader.appliedIndex()).isEqualTo(applied + COMMANDS);
        assertThat(cluster.nodes()).allMatch(node -> node.term() == term);
    }
}
