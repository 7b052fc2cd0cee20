package dev.portolan.discovery.table;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.util.Arrays;

/**
 * Makes tables, each from the one before: what has not changed is shared between them. A change
 * copies one page, and once for each table a segment of references. For one thread.
 */
public final class TableBuilder {
    /** Records in a page, on average: more are slower to change, fewer take more memory. */
    private static final int FILL = 12;

    private byte[][][] segments;

    /** Whether a segment belongs to this builder alone, and may be changed. */
    private boolean[] own;

    private int pages;
    private int size;

    /** Random, so that tenants cannot choose names that share a page. */
    private long seed = new SecureRandom().nextLong() >>> 1;

    public TableBuilder() {
        this.segments = new byte[1][][];
        this.segments[0] = new byte[RecordTable.SEGMENT][];
        this.own = new boolean[] {true};
        this.pages = 1;
        this.segments[0][0] = Page.EMPTY;
    }

    /** Goes on from a table. */
    public TableBuilder(RecordTable table) {
        this();
        int needed = (table.pages() + RecordTable.SEGMENT - 1) >>> RecordTable.SEGMENT_BITS;
        segments = new byte[needed][RecordTable.SEGMENT][];
        own = new boolean[needed];
        Arrays.fill(own, true);
        pages = table.pages();
        size = table.size();
        seed = table.seed();
        for (int i = 0; i < pages; i++) {
            set(i, table.page(i));
        }
    }

    /** The record that begins with a key, from after the key; null where there is none. */
    public @Nullable RecordReader find(byte[] key) {
        return new RecordTable(segments, pages, size, seed).find(key);
    }

    /**
     * Puts a record in, or in the place of the one with the same key.
     *
     * @param record begins with the key
     */
    public void put(byte[] key, byte[] record) {
        int hash = hash(key);
        int number = RecordTable.pageOf(hash, pages);
        byte[] page = page(number);
        int index = Page.find(page, hash, key);
        if (index >= 0) {
            set(number, Page.replaced(page, index, record));
            return;
        }
        set(number, Page.with(page, hash, record));
        size++;
        if (size > pages * FILL) {
            split();
        }
    }

    /** Takes a record out, if it is there. */
    public void remove(byte[] key) {
        int hash = hash(key);
        int number = RecordTable.pageOf(hash, pages);
        int index = Page.find(page(number), hash, key);
        if (index >= 0) {
            set(number, Page.without(page(number), index));
            size--;
        }
    }

    /** What has been put in so far. */
    public RecordTable build() {
        Arrays.fill(own, false);
        return new RecordTable(segments.clone(), pages, size, seed);
    }

    /**
     * Returns the hash of a key in the tables of this builder, for {@link RecordTable#withHash}.
     */
    public int hash(byte[] key) {
        return RecordTable.hash(key, seed);
    }

    /** One page more, with half of what another one has. */
    private void split() {
        int half = Integer.highestOneBit(pages);
        int from = pages - half;
        byte[] page = page(from);
        pages++;
        set(from, Page.half(page, half, false));
        set(from + half, Page.half(page, half, true));
    }

    private byte[] page(int number) {
        return segments[number >>> RecordTable.SEGMENT_BITS][number & (RecordTable.SEGMENT - 1)];
    }

    private void set(int number, byte[] page) {
        int segment = number >>> RecordTable.SEGMENT_BITS;
        if (segment == segments.length) {
            segments = Arrays.copyOf(segments, segment + 1);
            own = Arrays.copyOf(own, segment + 1);
            segments[segment] = new byte[RecordTable.SEGMENT][];
            own[segment] = true;
        } else if (!own[segment]) {
            segments[segment] = segments[segment].clone();
            own[segment] = true;
        }
        segments[segment][number & (RecordTable.SEGMENT - 1)] = page;
    }
}
