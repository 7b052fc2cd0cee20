package dev.portolan.discovery.table;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A growable buffer that encodes the fields of a binary record. Reusable after {@link #clear}. Not thread-safe.
 */
public final class RecordWriter {
    private byte[] bytes = new byte[256];
    private int length;

    public void clear() {
        length = 0;
    }

    public int length() {
        return length;
    }

    public void putByte(int value) {
        grow(1);
        bytes[length++] = (byte) value;
    }

    /**
 * Appends an unsigned LEB128 varint. A negative value takes ten bytes.
 */
    public void putNumber(long value) {
        grow(10);
        long left = value;
        while ((left & ~0x7fL) != 0) {
            bytes[length++] = (byte) (left | 0x80);
            left >>>= 7;
        }
        bytes[length++] = (byte) left;
    }

    public void putText(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        putNumber(utf8.length);
        putBytes(utf8, 0, utf8.length);
    }

    public void putBytes(byte[] from, int start, int end) {
        grow(end - start);
        System.arraycopy(from, start, bytes, length, end - start);
        length += end - start;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    private void grow(int more) {
        if (bytes.length - length < more) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + more));
        }
    }
}
