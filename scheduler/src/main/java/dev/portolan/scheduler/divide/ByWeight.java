package dev.portolan.scheduler.divide;

import java.util.List;

/**
 * Divides replicas in proportion to the policy's weights. Replicas beyond a slot's capacity go to the other slots. A slot of weight 0 gets none.
 */
public final class ByWeight implements Division {
    @Override
    public int[] divide(int replicas, List<Slot> slots) {
        return Webster.share(
                replicas,
                slots.stream().mapToInt(Slot::weight).toArray(),
                slots.stream().mapToInt(Slot::cap).toArray(),
                new int[slots.size()],
                slots.stream().mapToInt(Slot::current).toArray());
    }
}
