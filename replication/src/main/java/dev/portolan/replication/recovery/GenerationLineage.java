package dev.portolan.replication.recovery;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.VolumeGroupStatus;

/**
 * Tests whether a snapshot generation belongs to the current history of a volume group. The number
 * alone is ambiguous: a partitioned primary may take a snapshot that its successor never receives,
 * and the successor then reuses the number.
 *
 * <p>A grant is the log entry that makes one member the group's writer (primary). It carries an
 * increasing fencing token (epoch), and the number of the snapshot from which that primary starts
 * (floor).
 */
public final class GenerationLineage {
    private GenerationLineage() {}

    /**
     * Returns true if the generation was taken in the grant's epoch, or in the previous epoch at or
     * below the generation that the grant starts from. The grant says nothing about older epochs,
     * so they are rejected, except for the epoch from which a reversed move began.
     */
    static boolean contains(Grant grant, Epoch epoch, Generation generation) {
        if (generation.equals(Generation.NONE)) {
            return false;
        }
        if (epoch.equals(grant.epoch())) {
            return true;
        }
        return (epoch.next().equals(grant.epoch())
                        || (grant.cause().original() instanceof GrantCause.Reversal
                                && epoch.next().next().equals(grant.epoch())))
                && generation.compareTo(grant.floor()) <= 0;
    }

    /**
     * Returns true if a member's newest generation is verified and belongs to the current history.
     */
    public static boolean contains(Grant grant, VolumeGroupStatus status) {
        return status.verified() && contains(grant, status.generationEpoch(), status.generation());
    }
}
