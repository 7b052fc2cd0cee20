package dev.portolan.discovery.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Operations on one bucket of a {@link RecordTable}. A page is an immutable byte array: the record count, then the hash and end offset of each record, then the records. Header fields are little-endian 32-bit integers.
 */
final class Page {
    static final byte[] EMPTY = new byte[4];

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private static final int LINE = 64;

    private Page() {}

    static int count(byte[] page) {
        return (int) INT.get(page, 0);
    }

    static int hash(byte[] page, int index) {
        return (int) INT.get(page, 4 + 8 * index);
    }

    static int start(byte[] page, int index) {
        return index == 0 ? records(count(page)) : end(page, index - 1);
    }

    static int end(byte[] page, int index) {
        return (int) INT.get(page, 8 + 8 * index);
    }

    private static int records(int count) {
        return 4 + 8 * count;
    }

    /**
 * Returns the index of the record that starts with the key, or -1.
 */
    static int find(byte[] page, int hash, byte[] key) {
        fetch(page);
        int count = count(page);
        for (int i = 0; i < count; i++) {
            if (hash(page, i) == hash) {
                int start = start(page, i);
                if (end(page, i) - start >= key.length
                        && Arrays.equals(page, start, start + key.length, key, 0, key.length)) {
                    return i;
                }
            }
        }
        return -1;
    }

    /**
 * Reads one byte of each cache line, so that the CPU loads them in parallel. Otherwise a lookup would stall on the header and again on the record.
 */
    private static void fetch(byte[] page) {
        int sum = 0;
        for (int at = 0; at < page.length; at += LINE) {
            sum += page[at];
        }
        if (sum == Integer.MIN_VALUE) { // Uses the sum, or the JIT would remove the reads.
            throw new IllegalStateException("record page is impossibly large");
        }
    }

    /**
 * Returns a copy with the record appended.
 */
    static byte[] with(byte[] page, int hash, byte[] record) {
        int count = count(page);
        int before = page.length - records(count);
        byte[] next = new byte[records(count + 1) + before + record.length];
        INT.set(next, 0, count + 1);
        for (int i = 0; i < count; i++) {
            set(next, i, hash(page, i), end(page, i) + 8);
        }
        set(next, count, hash, next.length);
        System.arraycopy(page, records(count), next, records(count + 1), before);
        System.arraycopy(record, 0, next, next.length - record.length, record.length);
        return next;
    }

    /**
 * Returns a copy with the record at the index replaced.
 */
    static byte[] replaced(byte[] page, int index, byte[] record) {
        int count = count(page);
        int start = start(page, index);
        int end = end(page, index);
        int longer = record.length - (end - start);
        byte[] next = new byte[page.length + longer];
        System.arraycopy(page, 0, next, 0, start);
        System.arraycopy(record, 0, next, start, record.length);
        System.arraycopy(page, end, next, end + longer, page.length - end);
        for (int i = index; i < count; i++) {
            set(next, i, hash(page, i), end(page, i) + longer);
        }
        return next;
    }

    /**
 * Returns a copy with only the records whose hash bit equals {@code isSet}. Used to split a page.
 */
    static byte[] half(byte[] page, int bit, boolean isSet) {
        int count = count(page);
        int kept = 0;
        int length = 0;
        for (int i = 0; i < count; i++) {
            if ((hash(page, i) & bit) != 0 == isSet) {
                kept++;
                length += end(page, i) - start(page, i);
            }
        }
        byte[] next = new byte[records(kept) + length];
        INT.set(next, 0, kept);
        int at = records(kept);
        int place = 0;
        for (int i = 0; i < count; i++) {
            if ((hash(page, i) & bit) != 0 == isSet) {
                at = copy(page, i, next, place++, at);
            }
        }
        return next;
    }

    static byte[] without(byte[] page, int index) {
        int count = count(page);
        int removed = end(page, index) - start(page, index);
        byte[] next = new byte[page.length - 8 - removed];
        INT.set(next, 0, count - 1);
        int at = records(count - 1);
        int place = 0;
        for (int i = 0; i < count; i++) {
            if (i != index) {
                at = copy(page, i, next, place++, at);
            }
        }
        return next;
    }

    private static int copy(byte[] from, int index, byte[] to, int place, int at) {
        int start = start(from, index);
        int length = end(from, index) - start;
        System.arraycopy(from, start, to, at, length);
        set(to, place, hash(from, index), at + length);
        return at + length;
    }

    private static void set(byte[] page, int index, int hash, int end) {
        INT.set(page, 4 + 8 * index, hash);
        INT.set(page, 8 + 8 * index, end);
    }
}
