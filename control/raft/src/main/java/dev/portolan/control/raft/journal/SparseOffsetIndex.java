package dev.portolan.control.raft.journal;

import java.util.Arrays;

/**
 * A sparse in-memory map from log index to file offset for one segment. A read scans forward from
 * the nearest indexed record. Not thread-safe.
 */
final class SparseOffsetIndex {
    private static final int MIN_SPACING_BYTES = 64 * 1024;

    private static final int INITIAL_CAPACITY = 16;

    private long[] indexes = new long[INITIAL_CAPACITY];
    private long[] offsets = new long[INITIAL_CAPACITY];
    private int[] previousCrcs = new int[INITIAL_CAPACITY];
    private int count;

    /**
     * Indexes a record if it is far enough from the last indexed one.
     *
     * @param previousCrc the CRC of the preceding record
     */
    void offer(long index, long offset, int previousCrc) {
        if (count > 0 && offset - offsets[count - 1] < MIN_SPACING_BYTES) {
            return;
        }
        if (count == indexes.length) {
            indexes = Arrays.copyOf(indexes, 2 * count);
            offsets = Arrays.copyOf(offsets, 2 * count);
            previousCrcs = Arrays.copyOf(previousCrcs, 2 * count);
        }
        indexes[count] = index;
        offsets[count] = offset;
        previousCrcs[count] = previousCrc;
        count++;
    }

    /**
     * Returns the slot of the last indexed record at or before {@code index}, or -1 if there is
     * none.
     */
    int floorSlot(long index) {
        int found = Arrays.binarySearch(indexes, 0, count, index);
        return found >= 0 ? found : -found - 2;
    }

    long index(int slot) {
        return indexes[slot];
    }

    long offset(int slot) {
        return offsets[slot];
    }

    int previousCrc(int slot) {
        return previousCrcs[slot];
    }

    void truncateAfter(long index) {
        while (count > 0 && indexes[count - 1] > index) {
            count--;
        }
    }
}
