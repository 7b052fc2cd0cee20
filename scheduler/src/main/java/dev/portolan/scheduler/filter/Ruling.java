package dev.portolan.scheduler.filter;

/**
 * The outcome of a filter for one cluster, ordered from least to most strict.
 */
public enum Ruling {
    /**
 * The cluster may take new replicas.
 */
    ADMITS,
    /**
 * Existing replicas stay, but none are added, as with a NoSchedule taint.
 */
    STAYS,
    /**
 * No replicas are added, and existing ones move as soon as they fit elsewhere.
 */
    LEAVES,
    /**
 * No replica may run on the cluster, even if it fits nowhere else.
 */
    BARRED;

    public boolean isStricterThan(Ruling other) {
        return compareTo(other) > 0;
    }

    /**
 * Returns true if existing replicas do not have to move.
 */
    public boolean keeps() {
        return this == ADMITS || this == STAYS;
    }
}
