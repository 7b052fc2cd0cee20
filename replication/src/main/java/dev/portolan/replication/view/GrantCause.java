package dev.portolan.replication.view;

import java.util.Locale;

/**
 * The cause of a grant: a log entry that makes one member the writer (primary) of a volume group,
 * under a new fencing token (epoch). The lower-case name is stored as the prefix of the grant's
 * reason, so that a new leader can tell which transition is in progress.
 */
public enum GrantCause {
    FIRST,
    FAILOVER,
    FAILBACK,
    RELOCATE,
    /** A Restore operation; see {@link RollbackGrant}. */
    ROLLBACK,
    /** An aborted planned move: the same primary resumes in a new epoch. */
    RETURN,
    /**
     * A grant recovered after a restore from backup; see {@link
     * dev.portolan.model.volume.EpochStore.Grant#isRestored}.
     */
    RESTORE,
    /** The end of protection; see {@link dev.portolan.model.volume.EpochStore.Grant#isReleased}. */
    RELEASE;

    public String formatReason(String detail) {
        return name().toLowerCase(Locale.ROOT) + ": " + detail;
    }

    public static GrantCause fromReason(String reason) {
        for (GrantCause cause : values()) {
            if (reason.startsWith(cause.name().toLowerCase(Locale.ROOT) + ":")) {
                return cause;
            }
        }
        return FAILOVER;
    }
}
