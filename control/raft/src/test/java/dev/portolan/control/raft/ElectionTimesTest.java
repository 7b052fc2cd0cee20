package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;

/**
 * Measures the time without a leader over many seeds, in virtual time on a fast network. The
 * election timeout is one second, and a split vote must not cost a second timeout.
 */
class ElectionTimesTest {
    private static final int SEEDS = 1_000;
    private static final Duration STEP = Duration.ofMillis(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Test
    void electsLeaderSoonAfterLastInitialNodeStarts() {
        long[] millis =
                measure(seed -> {
                    SimulatedRaftCluster cluster =
                            new SimulatedRaftCluster(seed, 3, RaftDriverBug.NONE);
                    SimulatedRaftNode late = cluster.node(new NodeName("c"));
                    late.crash();
                    cluster.run(Duration.ofSeconds(3));
                    late.start();
                    return millisUntilLeader(cluster);
                });
        assertThat(millis[SEEDS / 2]).as("median").isLessThan(300);
        assertThat(millis[SEEDS - 1]).as("longest").isLessThan(1_000);
    }

    @Test
    void replacesCrashedLeaderWithinTwoElectionTimeouts() {
        long[] millis =
                measure(seed -> {
                    SimulatedRaftCluster cluster =
                            new SimulatedRaftCluster(seed, 3, RaftDriverBug.NONE);
                    cluster.awaitStableLeader().crash();
                    return millisUntilLeader(cluster);
                });
        assertThat(millis[SEEDS / 2]).as("median").isLessThan(1_300);
        assertThat(millis[SEEDS - 1]).as("longest").isLessThan(1_700);
    }

    private static long millisUntilLeader(SimulatedRaftCluster cluster) {
        long steps = 0;
        while (cluster.leader().isEmpty()) {
            cluster.run(STEP);
            steps++;
            assertThat(steps).isLessThan(TIMEOUT.dividedBy(STEP));
        }
        return steps * STEP.toMillis();
    }

    /** Runs the scenario for each seed and returns the sorted durations in milliseconds. */
    private static long[] measure(LongUnaryOperator scenario) {
        return LongStream.rangeClosed(1, SEEDS).map(scenario).sorted().toArray();
    }
}
