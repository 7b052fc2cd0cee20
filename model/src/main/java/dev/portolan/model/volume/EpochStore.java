package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;

import java.util.Optional;

/**
 * The replicated record of which member cluster, the primary, may write each group of replicated
 * volumes. Each grant of write access has a higher epoch, which serves as its fencing token. Only
 * committed log entries change the record. Blocking and thread-safe.
 */
public interface EpochStore {
    /**
     * Returns the current grant by a linearizable read; empty if the group has never had a primary.
     */
    Optional<Grant> current(GroupName group);

    /**
     * Increments the epoch and grants write access to {@code primary}, if the current epoch is
     * {@code expected}.
     *
     * @param floor the snapshot generation from which the new primary starts
     * @throws dev.portolan.model.resource.StoreException if the store is unavailable or the outcome
     *     is unknown
     */
    Outcome raise(
            GroupName group,
            Epoch expected,
            ClusterName primary,
            Generation floor,
            GrantCause cause,
            Term term);

    /**
     * One cluster's exclusive write access to a volume group during one epoch.
     *
     * @param floor the snapshot generation from which the primary starts
     */
    record Grant(
            GroupName group, Epoch epoch, ClusterName primary, Generation floor, GrantCause cause) {
        /** Returns the cause as a message. */
        public String reason() {
            return cause.describe(primary, floor);
        }

        /**
         * Returns the grant marked as restored from a backup. Members may then know of later epochs
         * that the restored log lacks.
         */
        public Grant restored() {
            return isRestored()
                    ? this
                    : new Grant(group, epoch, primary, floor, new GrantCause.FromBackup(cause));
        }

        /** Returns true if the grant comes from a backup, or catches up after one. */
        public boolean isRestored() {
            return cause instanceof GrantCause.FromBackup || cause instanceof GrantCause.Resync;
        }

        /**
         * Returns true if the grant records the end of the group's protection. It names the last
         * primary, and keeps the epoch increasing if the group is ever protected again.
         */
        public boolean isReleased() {
            return cause.original() instanceof GrantCause.Release;
        }
    }

    sealed interface Outcome {}

    record Raised(Grant grant) implements Outcome {}

    /** The epoch was changed concurrently, or the caller's term has ended. */
    record Refused(Optional<Grant> current, String message) implements Outcome {}
}
