package dev.portolan.scheduler.divide;

import java.util.List;

/**
 * A way to divide replicas among clusters or groups of clusters. Implementations are pure, never
 * exceed a slot's capacity, assign all replicas that fit, and move as few as their rule allows.
 */
@FunctionalInterface
public interface DivisionStrategy {
    /**
     * Divides the replicas.
     *
     * @param slots ranked best first
     * @return the replicas for each slot, in the same order
     */
    int[] divide(int replicas, List<DivisionSlot> slots);

    /** Returns the largest share that one slot gets if capacity is unlimited. */
    default int maxShare(int replicas, int slotCount) {
        return replicas;
    }
}
