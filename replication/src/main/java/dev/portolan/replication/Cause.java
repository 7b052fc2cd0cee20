package dev.portolan.replication;

import java.util.Locale;

/**
 * The cause of an epoch change. Its lower-case name is stored as the prefix of the grant's reason, so that a new leader can tell which transition is in progress.
 */
enum Cause {
    FIRST,
    FAILOVER,
    FAILBACK,
    /**
 * An aborted failback: the same primary resumes in a new epoch.
 */
    RETURN,
    /**
 * A grant recovered after a restore from backup; see {@link dev.portolan.model.volume.EpochBook.Grant#isRestored}.
 */
    RESTORE;

    String reason(String words) {
        return name().toLowerCase(Locale.ROOT) + ": " + words;
    }

    static Cause of(String reason) {
        for (Cause cause : values()) {
            if (reason.startsWith(cause.name().toLowerCase(Locale.ROOT) + ":")) {
                return cause;
            }
        }
        return FAILOVER;
    }
}
