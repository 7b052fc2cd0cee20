package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.LogEntry;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/** An in-memory cache of the most recent log entries, bounded in bytes. Not thread-safe. */
final class LogEntryCache {
    private static final int INITIAL_CAPACITY = 1_024;

    private final long capacityBytes;

    /** A ring buffer addressed by log index modulo its length, which is a power of two. */
    private @Nullable LogEntry[] ring = new @Nullable LogEntry[INITIAL_CAPACITY];

    private long firstIndex;
    private long nextIndex;
    private long sizeBytes;

    /** Creates an empty cache whose first entry will have {@code nextIndex}. */
    LogEntryCache(long capacityBytes, long nextIndex) {
        this.capacityBytes = capacityBytes;
        this.firstIndex = nextIndex;
        this.nextIndex = nextIndex;
    }

    boolean contains(long index) {
        return index >= firstIndex && index < nextIndex;
    }

    void add(LogEntry entry) {
        if (nextIndex - firstIndex == ring.length) {
            grow();
        }
        ring[slot(nextIndex)] = entry;
        nextIndex++;
        sizeBytes += entry.sizeBytes();
        while (sizeBytes > capacityBytes) {
            sizeBytes -= get(firstIndex).sizeBytes();
            ring[slot(firstIndex)] = null;
            firstIndex++;
        }
    }

    /**
     * Returns entries starting at {@code from}, which must be cached: up to {@code maxBytes}, but
     * at least one.
     */
    List<LogEntry> read(long from, int maxBytes) {
        long end = from + 1;
        long size = get(from).sizeBytes();
        while (end < nextIndex && size + get(end).sizeBytes() <= maxBytes) {
            size += get(end).sizeBytes();
            end++;
        }
        LogEntry[] entries = new LogEntry[(int) (end - from)];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = get(from + i);
        }
        return List.of(entries);
    }

    void truncateAfter(long index) {
        while (nextIndex > firstIndex && nextIndex - 1 > index) {
            nextIndex--;
            sizeBytes -= get(nextIndex).sizeBytes();
            ring[slot(nextIndex)] = null;
        }
        if (nextIndex > index + 1) {
            firstIndex = index + 1;
            nextIndex = firstIndex;
        }
    }

    /** Empties the cache. The next entry must have {@code index + 1}. */
    void resetTo(long index) {
        Arrays.fill(ring, null);
        firstIndex = index + 1;
        nextIndex = firstIndex;
        sizeBytes = 0;
    }

    private LogEntry get(long index) {
        LogEntry entry = ring[slot(index)];
        if (entry == null) {
            throw new IllegalArgumentException(
                    "entry "
                            + index
                            + " is outside the cached range "
                            + firstIndex
                            + " to "
                            + (nextIndex - 1));
        }
        return entry;
    }

    private int slot(long index) {
        return (int) index & (ring.length - 1);
    }

    private void grow() {
        @Nullable LogEntry[] larger = new @Nullable LogEntry[2 * ring.length];
        for (long index = firstIndex; index < nextIndex; index++) {
            larger[(int) index & (larger.length - 1)] = get(index);
        }
        ring = larger;
    }
}
