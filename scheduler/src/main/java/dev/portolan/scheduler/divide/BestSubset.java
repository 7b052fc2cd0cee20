package dev.portolan.scheduler.divide;

import java.util.Arrays;

/** Selects the best-ranked subset of clusters whose combined capacity fits a replica count. */
public final class BestSubset {
    /** The replica capacity of each cluster, best-ranked first. */
    private final int[] caps;

    /** Indexes in descending order of capacity; computed lazily. */
    private int[] byCapacity = new int[0];

    private BestSubset(int[] caps) {
        this.caps = caps;
    }

    /**
     * Returns the minimum number of clusters that fit the replicas. If they cannot fit, returns the
     * number of clusters with any capacity.
     */
    public static int minClustersFor(int[] caps, int replicas) {
        int[] sorted = caps.clone();
        Arrays.sort(sorted);
        int count = 0;
        long total = 0;
        while (count < sorted.length && total < replicas && sorted[sorted.length - 1 - count] > 0) {
            total += sorted[sorted.length - 1 - count];
            count++;
        }
        return count;
    }

    /**
     * Returns the subset of at most {@code maxSize} clusters that fits the replicas and is
     * lexicographically best by rank. If none fits, returns the best of the subsets with the most
     * capacity.
     *
     * @param caps capacities, best-ranked first; a cluster with 0 is never chosen
     * @return indexes into {@code caps}, ascending
     */
    public static int[] choose(int[] caps, int maxSize, int replicas) {
        return new BestSubset(caps).choose(maxSize, replicas);
    }

    private int[] choose(int maxSize, int replicas) {
        long target = maxCapacityAfter(-1, maxSize, replicas);
        int[] chosen = new int[Math.min(maxSize, caps.length)];
        int count = 0;
        long total = 0;
        for (int i = 0; i < caps.length && count < chosen.length; i++) {
            long totalWithCluster = total + caps[i];
            if (caps[i] > 0
                    && totalWithCluster
                                    + maxCapacityAfter(
                                            i, maxSize - count - 1, target - totalWithCluster)
                            >= target) {
                chosen[count] = i;
                total = totalWithCluster;
                count++;
            }
        }
        return Arrays.copyOf(chosen, count);
    }

    /**
     * Returns the largest combined capacity of {@code count} clusters ranked after {@code
     * position}, capped at {@code replicas}.
     */
    private long maxCapacityAfter(int position, int count, long replicas) {
        long nextRankedTotal = 0;
        for (int i = position + 1; i < caps.length && i <= position + (long) count; i++) {
            nextRankedTotal += caps[i];
        }
        if (nextRankedTotal >= replicas) {
            return Math.max(0, replicas);
        }
        if (byCapacity.length < caps.length) {
            sortByCapacity();
        }
        long largestTotal = 0;
        int taken = 0;
        for (int i = 0; i < byCapacity.length && taken < count && largestTotal < replicas; i++) {
            if (byCapacity[i] > position) {
                largestTotal += caps[byCapacity[i]];
                taken++;
            }
        }
        return Math.min(largestTotal, Math.max(0, replicas));
    }

    private void sortByCapacity() {
        long[] keys = new long[caps.length];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = (long) -caps[i] << Integer.SIZE | i;
        }
        Arrays.sort(keys);
        byCapacity = Arrays.stream(keys).mapToInt(key -> (int) key).toArray();
    }
}
