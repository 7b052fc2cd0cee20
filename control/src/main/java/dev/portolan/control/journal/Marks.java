package dev.portolan.control.journal;

import java.util.Arrays;

/**
 * A sparse in-memory map from log index to file offset for one segment. A read scans forward from the nearest indexed record. Not thread-safe.
 */
final class Marks {
    private static final int APART = 64 * 1024;

    private static final int FEW = 16;

    private long[] indexes = new long[FEW];
    private long[] places = new long[FEW];
    private int[] chains = new int[FEW];
    private int count;

    /**
 * Indexes a record if it is far enough from the last indexed one.
 * @param chain the CRC of the preceding record
 */
    void pass(long index, long place, int chain) {
        if (count > 0 && place - places[count - 1] < APART) {
            return;
        }
        if (count == indexes.length) {
            indexes = Arrays.copyOf(indexes, 2 * count);
            places = Arrays.copyOf(places, 2 * count);
            chains = Arrays.copyOf(chains, 2 * count);
        }
        indexes[count] = index;
        places[count] = place;
        chains[count] = chain;
        count++;
    }

    /**
 * Returns the slot of the last indexed record at or before {@code index}, or -1 if there is none.
 */
    int before(long index) {
        int found = Arrays.binarySearch(indexes, 0, count, index);
        return found >= 0 ? found : -found - 2;
    }

    long index(int mark) {
        return indexes[mark];
    }

    long place(int mark) {
        return places[mark];
    }

    int chain(int mark) {
        return chains[mark];
    }

    void cut(long index) {
        while (count > 0 && indexes[count - 1] > index) {
            count--;
        }
    }
}
