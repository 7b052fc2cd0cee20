package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The rules under which the primary of a volume group renews its lease, the time-limited permission
 * to write. The voters are the primary, the control cluster and the witnesses. A renewal needs a
 * majority of them.
 *
 * @param version increases with each change of the terms, also across epochs
 * @param witnesses the agents of the replica members that vote
 * @param seconds the time for which the primary may write after it asked for the votes
 * @param rpo present if the policy enforces its RPO
 */
public record LeaseTerms(
        Epoch epoch,
        long version,
        ClusterName primary,
        List<VolumeGroup.Target> witnesses,
        long seconds,
        Optional<EnforcedRpo> rpo) {
    /**
     * A further limit on writes: they pause before the newest snapshot that any of these replicas
     * has confirmed is this old.
     *
     * @param replicas if there are none, writes stay paused
     */
    public record EnforcedRpo(long seconds, List<ClusterName> replicas) {
        public EnforcedRpo {
            replicas = List.copyOf(replicas);
        }
    }

    /** Creates terms without an enforced RPO. */
    public LeaseTerms(
            Epoch epoch,
            long version,
            ClusterName primary,
            List<VolumeGroup.Target> witnesses,
            long seconds) {
        this(epoch, version, primary, witnesses, seconds, Optional.empty());
    }

    public LeaseTerms {
        witnesses = List.copyOf(witnesses);
        if (seconds < 1) {
            throw new IllegalArgumentException(
                    "a lease must last at least one second, not " + seconds);
        }
        if (witnesses.stream()
                        .map(VolumeGroup.Target::member)
                        .filter(member -> !member.equals(primary))
                        .distinct()
                        .count()
                != witnesses.size()) {
            throw new IllegalArgumentException(
                    "the witnesses must be distinct members other than the primary: " + witnesses);
        }
    }

    public Duration duration() {
        return Duration.ofSeconds(seconds);
    }

    /** Returns the number of votes that the primary needs for a majority, besides its own. */
    public int votesNeeded() {
        return (witnesses.size() + 2) / 2;
    }

    /**
     * Returns the number of witnesses that must refuse their vote, besides the control cluster, so
     * that no majority remains.
     */
    public int sealsNeeded() {
        return witnesses.size() - votesNeeded() + 1;
    }
}
