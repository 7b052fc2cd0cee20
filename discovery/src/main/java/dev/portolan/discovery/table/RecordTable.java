package dev.portolan.discovery.table;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An immutable hash table of binary records, each of which starts with its key. No key may be a
 * prefix of another. {@link RecordTableBuilder} creates new versions that share unchanged pages.
 */
public final class RecordTable {
    public static final RecordTable EMPTY = new RecordTableBuilder().build();

    static final int SEGMENT_BITS = 8;
    static final int PAGES_PER_SEGMENT = 1 << SEGMENT_BITS;

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /**
     * The pages, in segments of {@link #PAGES_PER_SEGMENT}, so that an update copies few
     * references.
     */
    private final byte[][][] segments;

    private final int pageCount;
    private final int size;
    private final long seed;

    RecordTable(byte[][][] segments, int pageCount, int size, long seed) {
        this.seed = seed;
        this.segments = segments;
        this.pageCount = pageCount;
        this.size = size;
    }

    public int size() {
        return size;
    }

    /**
     * Returns a reader positioned after the key of the matching record, or null if there is none.
     */
    public @Nullable PackedRecordReader find(byte[] key) {
        int hash = hash(key, seed);
        byte[] page = page(pageOf(hash, pageCount));
        int index = RecordPage.find(page, hash, key);
        return index < 0
                ? null
                : new PackedRecordReader(
                        page,
                        RecordPage.start(page, index) + key.length,
                        RecordPage.end(page, index));
    }

    /** Returns the whole records whose keys have this hash. More than one is rare. */
    public List<PackedRecordReader> findByHash(int hash) {
        byte[] page = page(pageOf(hash, pageCount));
        List<PackedRecordReader> found = new ArrayList<>(1);
        for (int i = 0; i < RecordPage.count(page); i++) {
            if (RecordPage.hash(page, i) == hash) {
                found.add(
                        new PackedRecordReader(
                                page, RecordPage.start(page, i), RecordPage.end(page, i)));
            }
        }
        return found;
    }

    /** Visits every record, including its key, in no particular order. */
    public void forEach(Consumer<PackedRecordReader> action) {
        for (int pageIndex = 0; pageIndex < pageCount; pageIndex++) {
            byte[] page = page(pageIndex);
            for (int i = 0; i < RecordPage.count(page); i++) {
                action.accept(
                        new PackedRecordReader(
                                page, RecordPage.start(page, i), RecordPage.end(page, i)));
            }
        }
    }

    /** Serializes the table as chunks for {@link #read}. */
    public void write(Consumer<byte[]> chunks) {
        var header = new PackedRecordWriter();
        header.putVarLong(pageCount);
        header.putVarLong(size);
        header.putVarLong(seed);
        chunks.accept(header.toBytes());
        for (int pageIndex = 0; pageIndex < pageCount; pageIndex++) {
            chunks.accept(page(pageIndex));
        }
    }

    /**
     * Restores a table.
     *
     * @param chunks returns the next chunk on each call; the table takes ownership of the arrays
     */
    public static RecordTable read(Supplier<byte[]> chunks) {
        PackedRecordReader header = PackedRecordReader.of(chunks.get());
        int pageCount = header.readVarInt();
        int size = header.readVarInt();
        long seed = header.readVarLong();

        byte[][][] segments = new byte[(pageCount + PAGES_PER_SEGMENT - 1) >>> SEGMENT_BITS][][];
        for (int pageIndex = 0; pageIndex < pageCount; pageIndex++) {
            if ((pageIndex & (PAGES_PER_SEGMENT - 1)) == 0) {
                segments[pageIndex >>> SEGMENT_BITS] = new byte[PAGES_PER_SEGMENT][];
            }
            segments[pageIndex >>> SEGMENT_BITS][pageIndex & (PAGES_PER_SEGMENT - 1)] =
                    chunks.get();
        }
        return new RecordTable(segments, pageCount, size, seed);
    }

    byte[] page(int pageIndex) {
        return segments[pageIndex >>> SEGMENT_BITS][pageIndex & (PAGES_PER_SEGMENT - 1)];
    }

    /**
     * Returns the page index for a hash. Adding a page splits only one existing page (Litwin,
     * <i>Linear Hashing</i>, 1980).
     */
    static int pageOf(int hash, int pageCount) {
        int half = Integer.highestOneBit(pageCount);
        int page = hash & ((half << 1) - 1);
        return page < pageCount ? page : page - half;
    }

    /** Hashes a key. Do not change the function: its results are stored in files. */
    static int hash(byte[] key, long seed) {
        long hash = seed ^ (key.length * 0x9E3779B97F4A7C15L);
        int offset = 0;
        for (; offset + 8 <= key.length; offset += 8) {
            hash = mix(hash ^ (long) LONG.get(key, offset));
        }
        long tail = 0;
        for (; offset < key.length; offset++) {
            tail = (tail << 8) | (key[offset] & 0xff);
        }
        hash = mix(hash ^ tail);
        return (int) (hash ^ (hash >>> 32));
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 32)) * 0xD6E8FEB86659FD93L;
        return mixed ^ (mixed >>> 29);
    }
}
