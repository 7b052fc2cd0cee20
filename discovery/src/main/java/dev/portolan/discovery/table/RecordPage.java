package dev.portolan.discovery.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Operations on one bucket of a {@link RecordTable}. A page is an immutable byte array: the record
 * count, then the hash and end offset of each record, then the records. Header fields are
 * little-endian 32-bit integers.
 */
final class RecordPage {
    static final byte[] EMPTY = new byte[4];

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private static final int CACHE_LINE_BYTES = 64;

    private RecordPage() {}

    static int count(byte[] page) {
        return (int) INT.get(page, 0);
    }

    static int hash(byte[] page, int index) {
        return (int) INT.get(page, 4 + 8 * index);
    }

    static int start(byte[] page, int index) {
        return index == 0 ? headerBytes(count(page)) : end(page, index - 1);
    }

    static int end(byte[] page, int index) {
        return (int) INT.get(page, 8 + 8 * index);
    }

    private static int headerBytes(int count) {
        return 4 + 8 * count;
    }

    /** Returns the index of the record that starts with the key, or -1. */
    static int find(byte[] page, int hash, byte[] key) {
        prefetch(page);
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
     * Reads one byte of each cache line, so that the CPU loads them in parallel. Otherwise a lookup
     * would stall on the header and again on the record.
     */
    private static void prefetch(byte[] page) {
        int sum = 0;
        for (int offset = 0; offset < page.length; offset += CACHE_LINE_BYTES) {
            sum += page[offset];
        }
        if (sum == Integer.MIN_VALUE) { // Uses the sum, or the JIT would remove the reads.
            throw new IllegalStateException("record page is impossibly large");
        }
    }

    /** Returns a copy with the record appended. */
    static byte[] append(byte[] page, int hash, byte[] record) {
        int count = count(page);
        int dataBytes = page.length - headerBytes(count);
        byte[] result = new byte[headerBytes(count + 1) + dataBytes + record.length];
        INT.set(result, 0, count + 1);
        for (int i = 0; i < count; i++) {
            writeHeaderEntry(result, i, hash(page, i), end(page, i) + 8);
        }
        writeHeaderEntry(result, count, hash, result.length);
        System.arraycopy(page, headerBytes(count), result, headerBytes(count + 1), dataBytes);
        System.arraycopy(record, 0, result, result.length - record.length, record.length);
        return result;
    }

    /** Returns a copy with the record at the index replaced. */
    static byte[] replace(byte[] page, int index, byte[] record) {
        int count = count(page);
        int start = start(page, index);
        int end = end(page, index);
        int growth = record.length - (end - start);
        byte[] result = new byte[page.length + growth];
        System.arraycopy(page, 0, result, 0, start);
        System.arraycopy(record, 0, result, start, record.length);
        System.arraycopy(page, end, result, end + growth, page.length - end);
        for (int i = index; i < count; i++) {
            writeHeaderEntry(result, i, hash(page, i), end(page, i) + growth);
        }
        return result;
    }

    /**
     * Returns a copy with only the records whose hash bit equals {@code isSet}. Used to split a
     * page.
     */
    static byte[] filterByHashBit(byte[] page, int bit, boolean isSet) {
        int count = count(page);
        int matchCount = 0;
        int length = 0;
        for (int i = 0; i < count; i++) {
            if ((hash(page, i) & bit) != 0 == isSet) {
                matchCount++;
                length += end(page, i) - start(page, i);
            }
        }
        byte[] result = new byte[headerBytes(matchCount) + length];
        INT.set(result, 0, matchCount);
        int offset = headerBytes(matchCount);
        int targetIndex = 0;
        for (int i = 0; i < count; i++) {
            if ((hash(page, i) & bit) != 0 == isSet) {
                offset = copy(page, i, result, targetIndex++, offset);
            }
        }
        return result;
    }

    static byte[] remove(byte[] page, int index) {
        int count = count(page);
        int removedBytes = end(page, index) - start(page, index);
        byte[] result = new byte[page.length - 8 - removedBytes];
        INT.set(result, 0, count - 1);
        int offset = headerBytes(count - 1);
        int targetIndex = 0;
        for (int i = 0; i < count; i++) {
            if (i != index) {
                offset = copy(page, i, result, targetIndex++, offset);
            }
        }
        return result;
    }

    private static int copy(byte[] source, int index, byte[] target, int targetIndex, int offset) {
        int start = start(source, index);
        int length = end(source, index) - start;
        System.arraycopy(source, start, target, offset, length);
        writeHeaderEntry(target, targetIndex, hash(source, index), offset + length);
        return offset + length;
    }

    private static void writeHeaderEntry(byte[] page, int index, int hash, int end) {
        INT.set(page, 4 + 8 * index, hash);
        INT.set(page, 8 + 8 * index, end);
    }
}
