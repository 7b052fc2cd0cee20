package dev.portolan.scheduler.divide;

import java.util.Arrays;

/**
 * Selects the best-ranked subset of clusters whose combined capacity fits a replica count.
 */
public final class BestSubset {
    /**
 * The replica capacity of each cluster, best-ranked first.
 */
    private final int[] caps;

    /**
 * Indexes in descending order of capacity; computed lazily.
 */
    private int[] bySize = new int[0];

    private BestSubset(int[] caps) {
        this.caps = caps;
    }

    /**
 * Returns the minimum number of clusters that fit the replicas. If they cannot fit, returns the number of clusters with any capacity.
 */
    public static int fewest(int[] caps, int need) {
        int[] sorted = caps.clone();
        Arrays.sort(sorted);
        int count = 0;
        long held = 0;
        while (count < sorted.length && held < need && sorted[sorted.length - 1 - count] > 0) {
            held += sorted[sorted.length - 1 - count];
            count++;
        }
        return count;
    }

    /**
 * Returns the subset of at most {@code maxSize} clusters that fits the replicas and is lexicographically best by rank. If none fits, returns the best of the subsets with the most capacity.
 * @param caps capacities, best-ranked first; a cluster with 0 is never chosen
 * @return indexes into {@code caps}, ascending
 */
    public static int[] choose(int[] caps, int size, int need) {
        return new BestSubset(caps).choose(size, need);
    }

    private int[] choose(int size, int need) {
        long enough = held(-1, size, need);
        int[] chosen = new int[Math.min(size, caps.length)];
        int count = 0;
        long held = 0;
        for (int i = 0; i < caps.length && count < chosen.length; i++) {
            long with = held + caps[i];
            if (caps[i] > 0 && with + held(i, size - count - 1, enough - with) >= enough) {
                chosen[count] = i;
                held = with;
                count++;
            }
        }
        return Arrays.copyOf(chosen, count);
    }

    /**
 * Returns the largest combined capacity of {@code count} clusters ranked after {@code position}, capped at {@code replicas}.
 */
    private long held(int position, int count, long need) {
        long next = 0;
        for (int i = position + 1; i < caps.length && i <= position + (long) count; i++) {
            next += caps[i];
        }
        if (next >= need) {
            return Math.max(0, need);
        }
        if (bySize.length < caps.length) {
            sort();
        }
        long largest = 0;
        int taken = 0;
        for (int i = 0; i < bySize.length && taken < count && largest < need; i++) {
            if (bySize[i] > position) {
                largest += caps[bySize[i]];
                taken++;
            }
        }
        return Math.min(largest, Math.max(0, need));
    }

    private void sort() {
        long[] keys = new long[caps.length];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = (long) -caps[i] << Integer.SIZE | i;
        }
        Arrays.sort(keys);
        bySize = Arrays.stream(keys).mapToInt(key -> (int) key).toArray();
    }
}
