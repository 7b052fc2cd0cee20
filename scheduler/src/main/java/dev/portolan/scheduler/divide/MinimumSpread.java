package dev.portolan.scheduler.divide;

import java.util.Arrays;
import java.util.List;

/**
 * Adjusts a division of replicas to satisfy the {@code minGroups} of spread rules, such as "at
 * least two regions". A slot is a cluster or a group of clusters, and its share is the number of
 * replicas that it gets. The shares are modified in place.
 */
public final class MinimumSpread {
    private MinimumSpread() {}

    /**
     * Moves single replicas from the fullest slot to unused ones until {@code minSlots} are in use,
     * as far as capacity and replicas allow.
     */
    public static void ensureMinSlots(int[] shares, List<DivisionSlot> slots, int minSlots) {
        int used = 0;
        for (int share : shares) {
            used += share > 0 ? 1 : 0;
        }
        for (int target = 0; target < shares.length && used < minSlots; target++) {
            if (shares[target] > 0
                    || slots.get(target).cap() == 0
                    || slots.get(target).weight() == 0) {
                continue;
            }
            int donor = indexOfLargest(shares);
            if (shares[donor] < 2) {
                return;
            }
            shares[donor]--;
            shares[target]++;
            used++;
        }
    }

    /**
     * Raises every used slot to the minimum that its inner spread rules need: a region that must
     * use three clusters needs three replicas. Changes nothing if there are too few replicas for
     * that.
     */
    public static void ensureMinShares(int[] shares, List<DivisionSlot> slots, int[] minimums) {
        int[] floors = new int[shares.length];
        Arrays.setAll(floors, i -> shares[i] == 0 ? 0 : Math.min(minimums[i], slots.get(i).cap()));
        if (Arrays.stream(floors).asLongStream().sum() <= Arrays.stream(shares).sum()) {
            ShareBounds.raiseToFloors(shares, slots, floors, 0);
        }
    }

    private static int indexOfLargest(int[] shares) {
        int largest = 0;
        for (int i = 1; i < shares.length; i++) {
            if (shares[i] >= shares[largest]) {
                largest = i;
            }
        }
        return largest;
    }
}
