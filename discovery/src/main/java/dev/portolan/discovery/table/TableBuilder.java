package dev.portolan.discovery.table;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.util.Arrays;

/**
 * A copy-on-write builder for successive versions of a {@link RecordTable}. A change copies one page; the first change to a segment after a build also copies that segment's references. Not thread-safe.
 */
public final class TableBuilder {
    /**
 * The average load of a page. A higher value slows updates; a lower one takes more memory.
 */
    private static final int FILL = 12;

    private byte[][][] segments;

    /**
 * True for each segment that no built table shares, and that may therefore be modified in place.
 */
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

    /**
 * Creates a builder that starts with the table's contents.
 */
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

    /**
 * Returns a reader positioned after the key of the matching record, or null if there is none.
 */
    public @Nullable RecordReader find(byte[] key) {
        return new RecordTable(segments, pages, size, seed).find(key);
    }

    /**
 * Inserts or replaces a record.
 * @param record must start with the key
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

    /**
 * Removes a record if it exists.
 */
    public void remove(byte[] key) {
        int hash = hash(key);
        int number = RecordTable.pageOf(hash, pages);
        int index = Page.find(page(number), hash, key);
        if (index >= 0) {
            set(number, Page.without(page(number), index));
            size--;
        }
    }

    /**
 * Returns an immutable snapshot. The builder remains usable.
 */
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

    /**
 * Adds a page by splitting the next one in linear-hashing order.
 */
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
