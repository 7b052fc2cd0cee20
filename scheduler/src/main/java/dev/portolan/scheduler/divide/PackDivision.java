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
        int leadingInUse = Math.max(countLeadingInUse(slots), countSettled(replicas, slots));
        int[] retained = new int[leadingInUse];
        Arrays.setAll(retained, i -> slots.get(i).retainable());
        for (int i : fewestFor(remaining, retained)) {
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
        for (int chosen : fewestFor(remaining, caps)) {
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

    /**
     * Returns the number of leading slots that include those of a first placement, if these are all
     * in use and the leading slots run enough. Otherwise returns 0.
     */
    private static int countSettled(int replicas, List<DivisionSlot> slots) {
        int[] best = fewestFor(replicas, slots.stream().mapToInt(DivisionSlot::cap).toArray());
        int count = Arrays.stream(best).max().orElse(-1) + 1;
        long running = slots.stream().limit(count).mapToLong(DivisionSlot::retainable).sum();
        boolean inUse = Arrays.stream(best).allMatch(i -> slots.get(i).current() > 0);
        return inUse && running >= replicas ? count : 0;
    }

    private static int[] fewestFor(int replicas, int[] caps) {
        return BestSubset.choose(caps, BestSubset.minClustersFor(caps, replicas), replicas);
    }
}
