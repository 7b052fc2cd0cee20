package dev.portolan.control.membership;

import dev.portolan.control.raft.Member;
import dev.portolan.control.raft.Status;
import dev.portolan.control.raft.Status.Progress;
import dev.portolan.model.control.NodeName;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/**
 * The policy that moves leadership away from a node with a slow disk. Every write waits for the leader's disk, whereas a slow follower delays nothing as long as the rest of the quorum is fast.
 */
public final class SlowDisk {
    /**
 * A leader whose fsync is faster than this keeps its leadership.
 */
    private static final Duration BEARABLE = Duration.ofMillis(50);

    /**
 * A follower must be this many times faster, network round trip included, to justify an election.
 */
    private static final int FASTER = 4;

    private SlowDisk() {}

    /**
 * Returns the fastest ready voter if leadership should move, or else empty.
 * @param forcing the leader's average fsync time
 */
    public static Optional<NodeName> successor(Status status, Duration forcing, Duration silence) {
        if (status.role() != Status.Role.LEADER || forcing.compareTo(BEARABLE) < 0) {
            return Optional.empty();
        }
        Health health = new Health(status, silence);
        return status.members().voters().stream()
                .filter(member -> !member.id().equals(status.self()))
                .filter(health::isReady)
                .filter(member -> takes(status, member) > 0)
                .filter(member -> takes(status, member) * FASTER < forcing.toNanos())
                .min(Comparator.comparingLong(member -> takes(status, member)))
                .map(Member::id);
    }

    private static long takes(Status status, Member member) {
        Progress known = status.progress().get(member.id());
        return known == null ? 0 : known.takesNanos();
    }
}
