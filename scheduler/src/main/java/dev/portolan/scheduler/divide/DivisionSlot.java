package dev.portolan.scheduler.divide;

/**
 * A cluster, or a group of clusters, as the input of a {@link DivisionStrategy}.
 *
 * @param cap the maximum number of replicas it may get
 * @param current the number of replicas it has now
 * @param weight the policy's weight in a weighted division; otherwise 1 per cluster
 */
public record DivisionSlot(int cap, int current, int weight) {
    /** Returns the number of current replicas that fit under the cap. */
    int retainable() {
        return Math.min(current, cap);
    }
}
