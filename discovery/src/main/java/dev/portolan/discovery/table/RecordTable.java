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
 * An immutable hash table of binary records, each of which starts with its key. No key may be a prefix of another. {@link TableBuilder} creates new versions that share unchanged pages.
 */
public final class RecordTable {
    public static final RecordTable EMPTY = new TableBuilder().build();

    static final int SEGMENT_BITS = 8;
    static final int SEGMENT = 1 << SEGMENT_BITS;

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /**
 * The pages, in segments of {@link #SEGMENT}, so that an update copies few references.
 */
    private final byte[][][] segments;

    private final int pages;
    private final int size;
    private final long seed;

    RecordTable(byte[][][] segments, int pages, int size, long seed) {
        this.seed = seed;
        this.segments = segments;
        this.pages = pages;
        this.size = size;
    }

    public int size() {
        return size;
    }

    /**
 * Returns a reader positioned after the key of the matching record, or null if there is none.
 */
    public @Nullable RecordReader find(byte[] key) {
        int hash = hash(key, seed);
        byte[] page = page(pageOf(hash, pages));
        int index = Page.find(page, hash, key);
        return index < 0
                ? null
                : new RecordReader(
                        page, Page.start(page, index) + key.length, Page.end(page, index));
    }

    /**
 * Returns the whole records whose keys have this hash. More than one is rare.
 */
    public List<RecordReader> withHash(int hash) {
        byte[] page = page(pageOf(hash, pages));
        List<RecordReader> found = new ArrayList<>(1);
        for (int i = 0; i < Page.count(page); i++) {
            if (Page.hash(page, i) == hash) {
                found.add(new RecordReader(page, Page.start(page, i), Page.end(page, i)));
            }
        }
        return found;
    }

    /**
 * Visits every record, including its key, in no particular order.
 */
    public void forEach(Consumer<RecordReader> use) {
        for (int number = 0; number < pages; number++) {
            byte[] page = page(number);
            for (int i = 0; i < Page.count(page); i++) {
                use.accept(new RecordReader(page, Page.start(page, i), Page.end(page, i)));
            }
        }
    }

    /**
 * Serializes the table as chunks for {@link #read}.
 */
    public void write(Consumer<byte[]> parts) {
        var head = new RecordWriter();
        head.putNumber(pages);
        head.putNumber(size);
        head.putNumber(seed);
        parts.accept(head.toBytes());
        for (int number = 0; number < pages; number++) {
            parts.accept(page(number));
        }
    }

    /**
 * Restores a table.
 * @param parts returns the next chunk on each call; the table takes ownership of the arrays
 */
    public static RecordTable read(Supplier<byte[]> parts) {
        RecordReader head = RecordReader.of(parts.get());
        int pages = head.readCount();
        int size = head.readCount();
        long seed = head.hasMore() ? head.readNumber() : 0; // older files have no seed

        byte[][][] segments = new byte[(pages + SEGMENT - 1) >>> SEGMENT_BITS][][];
        for (int number = 0; number < pages; number++) {
            if ((number & (SEGMENT - 1)) == 0) {
                segments[number >>> SEGMENT_BITS] = new byte[SEGMENT][];
            }
            segments[number >>> SEGMENT_BITS][number & (SEGMENT - 1)] = parts.get();
        }
        return new RecordTable(segments, pages, size, seed);
    }

    byte[] page(int number) {
        return segments[number >>> SEGMENT_BITS][number & (SEGMENT - 1)];
    }

    long seed() {
        return seed;
    }

    int pages() {
        return pages;
    }

    /**
 * Returns the page index for a hash. Adding a page splits only one existing page (Litwin, <i>Linear Hashing</i>, 1980).
 */
    static int pageOf(int hash, int pages) {
        int half = Integer.highestOneBit(pages);
        int page = hash & ((half << 1) - 1);
        return page < pages ? page : page - half;
    }

    /**
 * Hashes a key. Do not change the function: its results are stored in files.
 */
    static int hash(byte[] key, long seed) {
        long hash = seed ^ (key.length * 0x9E3779B97F4A7C15L);
        int at = 0;
        for (; at + 8 <= key.length; at += 8) {
            hash = mix(hash ^ (long) LONG.get(key, at));
        }
        long last = 0;
        for (; at < key.length; at++) {
            last = (last << 8) | (key[at] & 0xff);
        }
        hash = mix(hash ^ last);
        return (int) (hash ^ (hash >>> 32));
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 32)) * 0xD6E8FEB86659FD93L;
        return mixed ^ (mixed >>> 29);
    }
}
