package dev.portolan.scheduler.divide;

import java.util.Arrays;
import java.util.List;

/**
 * Divides new replicas among slots (clusters or groups of clusters) in proportion to free capacity.
 * Existing replicas stay, because free capacity changes constantly. A scale-down removes replicas
 * in proportion to each slot's current count.
 */
public final class CapacityDivision implements DivisionStrategy {
    @Override
    public int[] divide(int replicas, List<DivisionSlot> slots) {
        int[] retained = new int[slots.size()];
        Arrays.setAll(retained, i -> slots.get(i).retainable());
        int[] zeros = new int[slots.size()];
        long totalRetained = 0;
        for (int count : retained) {
            totalRetained += count;
        }
        if (totalRetained >= replicas) {
            return WebsterApportionment.apportion(replicas, retained, retained, zeros, retained);
        }
        int[] spare = new int[slots.size()];
        for (int i = 0; i < spare.length; i++) {
            spare[i] = slots.get(i).cap() - retained[i];
        }
        int[] shares =
                WebsterApportionment.apportion(
                        (int) (replicas - totalRetained), spare, spare, zeros, retained);
        for (int i = 0; i < shares.length; i++) {
            shares[i] += retained[i];
        }
        return shares;
    }
}
