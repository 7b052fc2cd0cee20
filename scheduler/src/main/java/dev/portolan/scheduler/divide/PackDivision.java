package dev.portolan.scheduler.divide;

import java.util.Arrays;
import java.util.List;

/**
 * Packs replicas into the fewest and best-ranked clusters, filling each before the next: 12
 * replicas over capacities 10 and 8 become 10 + 2.
 *
 * <p>Clusters in use that outrank every unused cluster keep their replicas and are filled first. A
 * scale-down keeps the fewest of them that already run enough.
 */
public final class PackDivision implements DivisionStrategy {
    @Override
    public int[] divide(int replicas, List<DivisionSlot> slots) {
        int[] shares = new int[slots.size()];
        int remaining = replicas;
        int leadingInUse = countLeadingInUse(slots);
        int[] retained = new int[leadingInUse];
        Arrays.setAll(retained, i -> slots.get(i).retainable());
        for (int i :
                BestSubset.choose(
                        retained, BestSubset.minClustersFor(retained, remaining), remaining)) {
            shares[i] = Math.min(remaining, retained[i]);
            remaining -= shares[i];
        }
        for (int i = 0; i < leadingInUse; i++) {
            int added = Math.min(remaining, slots.get(i).cap() - shares[i]);
            shares[i] += added;
            remaining -= added;
        }
        List<DivisionSlot> others = slots.subList(leadingInUse, slots.size());
        int[] caps = others.stream().mapToInt(DivisionSlot::cap).toArray();
        for (int chosen :
                BestSubset.choose(caps, BestSubset.minClustersFor(caps, remaining), remaining)) {
            int share = Math.min(remaining, caps[chosen]);
            shares[leadingInUse + chosen] = share;
            remaining -= share;
        }
        return shares;
    }

    private static int countLeadingInUse(List<DivisionSlot> slots) {
        int count = 0;
        while (count < slots.size() && slots.get(count).retainable() > 0) {
            count++;
        }
        return count;
    }
}
