package dev.portolan.scheduler.divide;

import java.util.List;

/**
 * Divides replicas equally among slots (clusters or groups of clusters), as far as capacity allows.
 * The remainder goes to the slots that run the most now, then to the best-ranked.
 */
public final class EvenDivision implements DivisionStrategy {
    @Override
    public int[] divide(int replicas, List<DivisionSlot> slots) {
        return WebsterApportionment.apportion(
                replicas,
                slots.stream().mapToInt(slot -> 1).toArray(),
                slots.stream().mapToInt(DivisionSlot::cap).toArray(),
                new int[slots.size()],
                slots.stream().mapToInt(DivisionSlot::current).toArray());
    }

    @Override
    public int maxShare(int replicas, int slots) {
        return Math.ceilDiv(replicas, slots);
    }
}
