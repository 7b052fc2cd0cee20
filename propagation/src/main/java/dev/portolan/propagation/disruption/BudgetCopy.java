package dev.portolan.propagation.disruption;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

/**
 * A PodDisruptionBudget in a Ready member, with the counts of that member's disruption controller.
 *
 * @param isSettled whether the counts follow from the spec that the member has now
 * @param reserved the pods that the member keeps however many the others have
 */
record BudgetCopy(
        ClusterName member, Document live, boolean isSettled, boolean isWritable, long reserved) {
    long healthy() {
        return count("currentHealthy");
    }

    long expected() {
        return count("expectedPods");
    }

    /** Returns the number of healthy pods at which the member refuses evictions. */
    long floor() {
        return count("desiredHealthy");
    }

    long allowed() {
        return count("disruptionsAllowed");
    }

    /**
     * Returns the healthy pods that no eviction can take, however late the watch reports evictions.
     */
    long guaranteed() {
        return isSettled ? Math.min(healthy(), floor()) : 0;
    }

    /** Returns the largest number of disruptions that the member could use. */
    long evictable() {
        return Math.max(0, healthy() - reserved);
    }

    private long count(String field) {
        return Math.max(0, live.at("status", field).asInt());
    }
}
