package dev.portolan.scheduler.divide;

import java.util.List;

/**
 * Divides replicas among slots (clusters or groups of clusters) in proportion to the policy's
 * weights. Replicas beyond a slot's capacity go to the other slots. A slot of weight 0 gets none.
 */
public final class WeightedDivision implements DivisionStrategy {
    @Override
    public int[] divide(int replicas, List<DivisionSlot> slots) {
        return WebsterApportionment.apportion(
                replicas,
                slots.stream().mapToInt(DivisionSlot::weight).toArray(),
                slots.stream().mapToInt(DivisionSlot::cap).toArray(),
                new int[slots.size()],
                slots.stream().mapToInt(DivisionSlot::current).toArray());
    }
}
