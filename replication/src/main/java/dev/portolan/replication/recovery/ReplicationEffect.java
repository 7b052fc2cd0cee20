package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.volume.BackupCredentials;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.lease.VolumeLease;

import java.util.Optional;

/**
 * A side effect requested by the replication reconciler. Effects run in order. If a {@link
 * RaiseEpoch}, {@link UpdateLease} or {@link UpdateStatus} fails, the remaining effects are skipped
 * and the next reconciliation starts from the stored state.
 */
public sealed interface ReplicationEffect {
    /**
     * Commits a grant for the next epoch to the Raft log, if the current epoch is {@code expected}.
     * The grant makes {@code primary} the only member that may write the volume group, with the
     * epoch as its fencing token.
     *
     * @param floor the snapshot from which the primary starts
     */
    record RaiseEpoch(
            GroupName group,
            Epoch expected,
            ClusterName primary,
            Generation floor,
            GrantCause cause)
            implements ReplicationEffect {}

    /**
     * Stores the record of the lease terms that may be in use. It must succeed before a spec
     * carries new terms.
     *
     * @param expected the revision to replace, or empty to create the Lease
     */
    record UpdateLease(VolumeLease lease, Optional<Revision> expected)
            implements ReplicationEffect {}

    /** Applies a VolumeGroup spec to a member cluster. A failure does not stop later effects. */
    record ApplySpec(ClusterName member, GroupName group, VolumeGroup.Spec spec)
            implements ReplicationEffect {}

    /**
     * Writes the Secret with a primary's access to buckets. A failure does not stop later effects.
     *
     * @param credentials empty to delete it
     */
    record WriteCredentials(
            ClusterName member, GroupName group, Optional<BackupCredentials> credentials)
            implements ReplicationEffect {}

    /** Writes the application's status. */
    record UpdateStatus(ProtectedApplication.Status status) implements ReplicationEffect {}

    /** Records an event on the application. */
    record RecordEvent(Severity severity, String reason, String message)
            implements ReplicationEffect {
        public static RecordEvent normal(String reason, String message) {
            return new RecordEvent(Severity.Normal, reason, message);
        }

        public static RecordEvent warning(String reason, String message) {
            return new RecordEvent(Severity.Warning, reason, message);
        }
    }
}
