package dev.portolan.control.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

/**
 * Runs the engine contract on the embedded engine, and tests that it writes to its nodes' disks.
 */
class ThreeNodesIT extends LogEngineContract {
    @Override
    ControlOptions configure(ControlOptions options) {
        return options.withEngine(LogEngine.EMBEDDED);
    }

    @Test
    void syncsWriteOnTwoNodesBeforeAcknowledging() {
        ControlNode leader = awaitLeader();
        for (int i = 0; i < 20; i++) {
            long leaderFsyncs = leader.fsyncCount();
            long followerFsyncs = followerFsyncCount(leader);
            leader.store().write(Write.create(configMapKey("two-disks-" + i), configMapWith("1")));

            assertThat(leader.fsyncCount()).isGreaterThan(leaderFsyncs);
            assertThat(followerFsyncCount(leader)).isGreaterThan(followerFsyncs);
        }
    }

    private long followerFsyncCount(ControlNode leader) {
        return cluster.nodes().stream()
                .filter(node -> node != leader)
                .mapToLong(ControlNode::fsyncCount)
                .sum();
    }
}
