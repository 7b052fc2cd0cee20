package dev.portolan.scheduler.divide;

import java.util.Arrays;
import java.util.List;

/**
 * Packs replicas into the fewest and best-ranked clusters, filling each before the next: 12 replicas over capacities 10 and 8 become 10 + 2.
 * 
 * <p>Clusters in use that outrank every unused cluster keep their replicas and are filled first. A scale-down keeps the fewest of them that already run enough.
 */
public final class Packed implements Division {
    @Override
    public int[] divide(int replicas, List<Slot> slots) {
        int[] shares = new int[slots.size()];
        int left = replicas;
        int firm = firmHolders(slots);
        int[] kept = new int[firm];
        Arrays.setAll(kept, i -> slots.get(i).kept());
        for (int i : BestSubset.choose(kept, BestSubset.fewest(kept, left), left)) {
            shares[i] = Math.min(left, kept[i]);
            left -= shares[i];
        }
        for (int i = 0; i < firm; i++) {
            int more = Math.min(left, slots.get(i).cap() - shares[i]);
            shares[i] += more;
            left -= more;
        }
        List<Slot> others = slots.subList(firm, slots.size());
        int[] caps = others.stream().mapToInt(Slot::cap).toArray();
        for (int chosen : BestSubset.choose(caps, BestSubset.fewest(caps, left), left)) {
            int share = Math.min(left, caps[chosen]);
            shares[firm + chosen] = share;
            left -= share;
        }
        return shares;
    }

    private static int firmHolders(List<Slot> slots) {
        int count = 0;
        while (count < slots.size() && slots.get(count).kept() > 0) {
            count++;
        }
        return count;
    }
}
