package dev.portolan.discovery.table;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.util.Arrays;

/**
 * A copy-on-write builder for successive versions of a {@link RecordTable}. A change copies one
 * page; the first change to a segment after a build also copies that segment's references. Not
 * thread-safe.
 */
public final class RecordTableBuilder {
    /** The average load of a page. A higher value slows updates; a lower one takes more memory. */
    private static final int RECORDS_PER_PAGE = 12;

    private byte[][][] segments;

    /**
     * True for each segment that no built table shares, and that may therefore be modified in
     * place.
     */
    private boolean[] segmentOwned;

    private int pageCount;
    private int size;

    /** Random, so that tenants cannot choose names that share a page. */
    private final long seed = new SecureRandom().nextLong() >>> 1;

    public RecordTableBuilder() {
        this.segments = new byte[1][][];
        this.segments[0] = new byte[RecordTable.PAGES_PER_SEGMENT][];
        this.segmentOwned = new boolean[] {true};
        this.pageCount = 1;
        this.segments[0][0] = RecordPage.EMPTY;
    }

    /**
     * Returns a reader positioned after the key of the matching record, or null if there is none.
     */
    public @Nullable PackedRecordReader find(byte[] key) {
        return new RecordTable(segments, pageCount, size, seed).find(key);
    }

    /**
     * Inserts or replaces a record.
     *
     * @param record must start with the key
     */
    public void put(byte[] key, byte[] record) {
        int hash = hash(key);
        int pageIndex = RecordTable.pageOf(hash, pageCount);
        byte[] page = page(pageIndex);
        int index = RecordPage.find(page, hash, key);
        if (index >= 0) {
            setPage(pageIndex, RecordPage.replace(page, index, record));
            return;
        }
        setPage(pageIndex, RecordPage.append(page, hash, record));
        size++;
        if (size > pageCount * RECORDS_PER_PAGE) {
            split();
        }
    }

    /** Removes a record if it exists. */
    public void remove(byte[] key) {
        int hash = hash(key);
        int pageIndex = RecordTable.pageOf(hash, pageCount);
        int index = RecordPage.find(page(pageIndex), hash, key);
        if (index >= 0) {
            setPage(pageIndex, RecordPage.remove(page(pageIndex), index));
            size--;
        }
    }

    /** Returns an immutable snapshot. The builder remains usable. */
    public RecordTable build() {
        Arrays.fill(segmentOwned, false);
        return new RecordTable(segments.clone(), pageCount, size, seed);
    }

    /**
     * Returns the hash of a key in the tables of this builder, for {@link RecordTable#findByHash}.
     */
    public int hash(byte[] key) {
        return RecordTable.hash(key, seed);
    }

    /** Adds a page by splitting the next one in linear-hashing order. */
    private void split() {
        int half = Integer.highestOneBit(pageCount);
        int splitIndex = pageCount - half;
        byte[] page = page(splitIndex);
        pageCount++;
        setPage(splitIndex, RecordPage.filterByHashBit(page, half, false));
        setPage(splitIndex + half, RecordPage.filterByHashBit(page, half, true));
    }

    private byte[] page(int pageIndex) {
        return segments[pageIndex >>> RecordTable.SEGMENT_BITS][
                pageIndex & (RecordTable.PAGES_PER_SEGMENT - 1)];
    }

    private void setPage(int pageIndex, byte[] page) {
        int segment = pageIndex >>> RecordTable.SEGMENT_BITS;
        if (segment == segments.length) {
            segments = Arrays.copyOf(segments, segment + 1);
            segmentOwned = Arrays.copyOf(segmentOwned, segment + 1);
            segments[segment] = new byte[RecordTable.PAGES_PER_SEGMENT][];
            segmentOwned[segment] = true;
        } else if (!segmentOwned[segment]) {
            segments[segment] = segments[segment].clone();
            segmentOwned[segment] = true;
        }
        segments[segment][pageIndex & (RecordTable.PAGES_PER_SEGMENT - 1)] = page;
    }
}
