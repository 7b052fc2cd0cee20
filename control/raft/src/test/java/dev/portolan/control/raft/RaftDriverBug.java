package dev.portolan.control.raft;

/** Deliberate bugs in the code that drives {@link Raft}. The simulation must detect each one. */
enum RaftDriverBug {
    NONE,
    /** Acknowledges AppendEntries before the log is synced. */
    RESPONDS_BEFORE_SYNC,
    /** Loses the last saved term and vote in a crash. */
    LOSES_HARD_STATE,
    /** Restarts with an empty disk but the old disk ID. */
    REUSES_DISK_ID,
    /** Serves reads without confirming leadership. */
    SKIPS_READ_QUORUM,
    /** Acknowledges a client's command as soon as it is appended. */
    ACKNOWLEDGES_BEFORE_COMMIT
}
