package dev.portolan.propagation.apply;

/**
 * The reasons for which a copy may still use objects that no Placement lists for its member. Such
 * objects are kept in its namespace.
 */
public enum DependencyHold {
    /** A workload runs on until its replicas in other members are ready. */
    DRAINING,
    /**
     * An override fails or waits for a quota, so the copy may need what only its former overrides
     * refer to.
     */
    OVERRIDE_FAILS,
    /** A suspended copy may use what its template no longer names. */
    SUSPENDED
}
