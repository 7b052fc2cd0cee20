package dev.portolan.scheduler.divide;

import java.util.List;

/**
 * Divides replicas equally, as far as capacity allows. The remainder goes to the slots that run the most now, then to the best-ranked.
 */
public final class Evenly implements Division {
    @Override
    public int[] divide(int replicas, List<Slot> slots) {
        return Webster.share(
                replicas,
                slots.stream().mapToInt(slot -> 1).toArray(),
                slots.stream().mapToInt(Slot::cap).toArray(),
                new int[slots.size()],
                slots.stream().mapToInt(Slot::current).toArray());
    }

    @Override
    public int most(int replicas, int slots) {
        return Math.ceilDiv(replicas, slots);
    }
}
