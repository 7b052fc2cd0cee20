package dev.portolan.control.raft;

/**
 * Deliberate bugs in the code that drives {@link Raft}. The simulation must detect each one.
 */
enum Sabotage {
    NONE,
    /**
 * Acknowledges AppendEntries before the log is synced.
 */
    PROMISES_TOO_EARLY,
    /**
 * Loses the last saved term and vote in a crash.
 */
    FORGETS_BALLOTS,
    /**
 * Restarts with an empty disk but the old disk ID.
 */
    HIDES_LOST_DISKS,
    /**
 * Serves reads without confirming leadership.
 */
    TRUSTS_ITS_LEADERSHIP,
    /**
 * Acknowledges a client's command as soon as it is appended.
 */
    ACKNOWLEDGES_TOO_EARLY
}
