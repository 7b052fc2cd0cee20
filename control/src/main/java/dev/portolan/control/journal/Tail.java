package dev.portolan.control.journal;

import dev.portolan.control.raft.Entry;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/**
 * An in-memory cache of the most recent log entries, bounded in bytes. Not thread-safe.
 */
final class Tail {
    private static final int FEW = 1_024;

    private final long limit;

    /**
 * A ring buffer addressed by log index modulo its length, which is a power of two.
 */
    private @Nullable Entry[] ring = new @Nullable Entry[FEW];

    private long first;
    private long next;
    private long bytes;

    /**
 * Creates an empty cache whose first entry will have {@code nextIndex}.
 */
    Tail(long limit, long next) {
        this.limit = limit;
        this.first = next;
        this.next = next;
    }

    boolean has(long index) {
        return index >= first && index < next;
    }

    void add(Entry entry) {
        if (next - first == ring.length) {
            grow();
        }
        ring[place(next)] = entry;
        next++;
        bytes += entry.size();
        while (bytes > limit) {
            bytes -= get(first).size();
            ring[place(first)] = null;
            first++;
        }
    }

    /**
 * Returns entries starting at {@code from}, which must be cached: up to {@code maxBytes}, but at least one.
 */
    List<Entry> read(long from, int most) {
        long end = from + 1;
        long size = get(from).size();
        while (end < next && size + get(end).size() <= most) {
            size += get(end).size();
            end++;
        }
        Entry[] entries = new Entry[(int) (end - from)];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = get(from + i);
        }
        return List.of(entries);
    }

    void cut(long index) {
        while (next > first && next - 1 > index) {
            next--;
            bytes -= get(next).size();
            ring[place(next)] = null;
        }
        if (next > index + 1) {
            first = index + 1;
            next = first;
        }
    }

    /**
 * Empties the cache. The next entry must have {@code index + 1}.
 */
    void restart(long index) {
        Arrays.fill(ring, null);
        first = index + 1;
        next = first;
        bytes = 0;
    }

    private Entry get(long index) {
        Entry entry = ring[place(index)];
        if (entry == null) {
            throw new IllegalArgumentException(
                    "entry " + index + " is outside the cached range " + first + " to " + (next - 1));
        }
        return entry;
    }

    private int place(long index) {
        return (int) index & (ring.length - 1);
    }

    private void grow() {
        @Nullable Entry[] larger = new @Nullable Entry[2 * ring.length];
        for (long index = first; index < next; index++) {
            larger[(int) index & (larger.length - 1)] = get(index);
        }
        ring = larger;
    }
}
