package dev.portolan.scheduler.filter;

/** The outcome of a filter for one cluster, ordered from least to most strict. */
public enum FilterResult {
    /** The cluster may take new replicas. */
    ALLOW,
    /** Existing replicas stay, but none are added, as with a NoSchedule taint. */
    KEEP_ONLY,
    /** No replicas are added, and existing ones move as soon as they fit elsewhere. */
    EVICT,
    /** No replica may run on the cluster, even if it fits nowhere else. */
    FORBID;

    public boolean isStricterThan(FilterResult other) {
        return compareTo(other) > 0;
    }

    /** Returns true if existing replicas do not have to move. */
    public boolean keepsReplicas() {
        return this == ALLOW || this == KEEP_ONLY;
    }
}
