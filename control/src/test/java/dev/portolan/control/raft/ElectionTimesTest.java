package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;

/**
 * Measures the time without a leader over many seeds, in virtual time on a fast network. The election timeout is one second, and a split vote must not cost a second timeout.
 */
class ElectionTimesTest {
    private static final int SEEDS = 1_000;
    private static final Duration STEP = Duration.ofMillis(5);
    private static final Duration LONG = Duration.ofSeconds(20);

    @Test
    void aClusterHasALeaderSoonAfterItsLastNodeStarts() {
        long[] times =
                measure(seed -> {
                    SimulatedCluster cluster = new SimulatedCluster(seed, 3, Sabotage.NONE);
                    SimulatedNode late = cluster.node(new NodeName("c"));
                    late.crash();
                    cluster.run(Duration.ofSeconds(3));
                    late.start();
                    return untilLed(cluster);
                });
        assertThat(times[SEEDS / 2]).as("median").isLessThan(300);
        assertThat(times[SEEDS - 1]).as("longest").isLessThan(1_000);
    }

    @Test
    void aLeaderThatDiesIsSoonReplaced() {
        long[] times =
                measure(seed -> {
                    SimulatedCluster cluster = new SimulatedCluster(seed, 3, Sabotage.NONE);
                    cluster.settle().crash();
                    return untilLed(cluster);
                });
        assertThat(times[SEEDS / 2]).as("median").isLessThan(1_300);
        assertThat(times[SEEDS - 1]).as("longest").isLessThan(1_700);
    }

    private static long untilLed(SimulatedCluster cluster) {
        long steps = 0;
        while (cluster.leader().isEmpty()) {
            cluster.run(STEP);
            steps++;
            assertThat(steps).isLessThan(LONG.dividedBy(STEP));
        }
        return steps * STEP.toMillis();
    }

    /**
 * Runs the scenario for each seed and returns the sorted durations in milliseconds.
 */
    private static long[] measure(LongUnaryOperator one) {
        return LongStream.rangeClosed(1, SEEDS).map(one).sorted().toArray();
    }
}
