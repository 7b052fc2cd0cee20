package dev.portolan.control.engines.membership;

import dev.portolan.control.raft.RaftMember;
import dev.portolan.control.raft.RaftStatus;
import dev.portolan.control.raft.RaftStatus.Progress;
import dev.portolan.model.control.NodeName;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/**
 * The policy that moves leadership away from a node with a slow disk. Every write waits for the
 * leader's disk, whereas a slow follower delays nothing as long as the rest of the quorum is fast.
 */
public final class SlowDiskPolicy {
    /** A leader whose fsync is faster than this keeps its leadership. */
    private static final Duration SLOW_SYNC_THRESHOLD = Duration.ofMillis(50);

    /**
     * A follower must be this many times faster, network round trip included, to justify an
     * election.
     */
    private static final int MIN_SPEEDUP = 4;

    private SlowDiskPolicy() {}

    /**
     * Returns the fastest ready voter if leadership should move, or else empty.
     *
     * @param syncLatency the leader's average fsync time
     */
    public static Optional<NodeName> chooseTransferee(
            RaftStatus status, Duration syncLatency, Duration electionTimeout) {
        if (status.role() != RaftStatus.Role.LEADER
                || syncLatency.compareTo(SLOW_SYNC_THRESHOLD) < 0) {
            return Optional.empty();
        }
        QuorumHealth health = new QuorumHealth(status, electionTimeout);
        return status.membership().voters().stream()
                .filter(member -> !member.id().equals(status.self()))
                .filter(health::isReady)
                .filter(member -> appendLatencyNanos(status, member) > 0)
                .filter(member ->
                        appendLatencyNanos(status, member) * MIN_SPEEDUP < syncLatency.toNanos())
                .min(Comparator.comparingLong(member -> appendLatencyNanos(status, member)))
                .map(RaftMember::id);
    }

    private static long appendLatencyNanos(RaftStatus status, RaftMember member) {
        Progress progress = status.progress().get(member.id());
        return progress == null ? 0 : progress.appendLatencyNanos();
    }
}
