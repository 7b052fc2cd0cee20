package dev.portolan.control.engines.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftStatus;
import dev.portolan.control.raft.RaftStatus.Progress;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests the transfer of leadership away from a slow disk, which delays every write. Leader a hands
 * over if its fsync takes at least 50 ms and an active follower appends entries more than four
 * times as fast.
 */
class SlowDiskPolicyTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName C = new NodeName("c");
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    @Test
    void transfersToFastestFollower() {
        assertThat(transferee(200, activeFollower(100, 30), activeFollower(100, 10))).contains(C);
    }

    @Test
    void keepsLeaderWhoseDiskIsFastEnough() {
        assertThat(transferee(40, activeFollower(100, 1), activeFollower(100, 1))).isEmpty();
    }

    @Test
    void skipsFollowersThatAreOnlySlightlyFaster() {
        assertThat(transferee(200, activeFollower(100, 60), activeFollower(100, 190))).isEmpty();
    }

    @Test
    void skipsInactiveAndUnmeasuredFollowers() {
        Progress silent = new Progress(100, ELECTION_TIMEOUT.toNanos() + 1, 1_000_000);
        assertThat(transferee(200, silent, new Progress(100, 0))).isEmpty();
    }

    private static Optional<NodeName> transferee(int syncMillis, Progress b, Progress c) {
        RaftMembership membership =
                RaftMembership.initial(
                        List.of(
                                new NodeAddress(A, "10.0.0.1", 7443),
                                new NodeAddress(B, "10.0.0.2", 7443),
                                new NodeAddress(C, "10.0.0.3", 7443)));
        RaftStatus status =
                new RaftStatus(
                        A,
                        RaftStatus.Role.LEADER,
                        3,
                        Optional.of(A),
                        100,
                        new LogPosition(100, 3),
                        membership,
                        2,
                        Map.of(B, b, C, c));
        return SlowDiskPolicy.chooseTransferee(
                status, Duration.ofMillis(syncMillis), ELECTION_TIMEOUT);
    }

    private static Progress activeFollower(long matchIndex, int latencyMillis) {
        return new Progress(matchIndex, 0, Duration.ofMillis(latencyMillis).toNanos());
    }
}
