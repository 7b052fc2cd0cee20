package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of the volumes' copy in one member.
 *
 * @param generation the number of its latest complete snapshot
 * @param cutTime the time at which the primary took that snapshot
 * @param verified whether its content was checked against the primary's digest
 */
public record ReplicaStatus(
        ClusterName member,
        Generation generation,
        Optional<Instant> cutTime,
        Optional<Long> lagSeconds,
        boolean verified,
        SnapshotConsistency consistency) {
    public ReplicaStatus {
        generation = generation == null ? Generation.NONE : generation;
        consistency = consistency == null ? SnapshotConsistency.Crash : consistency;
    }

    /** Returns the state of a member whose copy is not described further. */
    public static ReplicaStatus withoutSnapshot(ClusterName member, boolean verified) {
        return new ReplicaStatus(
                member,
                Generation.NONE,
                Optional.empty(),
                Optional.empty(),
                verified,
                SnapshotConsistency.Crash);
    }
}
