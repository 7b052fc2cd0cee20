package dev.portolan.discovery.table;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A growable buffer that encodes the fields of a binary record. Reusable after {@link #clear}. Not
 * thread-safe.
 */
public final class PackedRecordWriter {
    private byte[] bytes = new byte[256];
    private int length;

    public void clear() {
        length = 0;
    }

    public int length() {
        return length;
    }

    public void putByte(int value) {
        ensureCapacity(1);
        bytes[length++] = (byte) value;
    }

    /** Appends an unsigned LEB128 varint. A negative value takes ten bytes. */
    public void putVarLong(long value) {
        ensureCapacity(10);
        long remaining = value;
        while ((remaining & ~0x7fL) != 0) {
            bytes[length++] = (byte) (remaining | 0x80);
            remaining >>>= 7;
        }
        bytes[length++] = (byte) remaining;
    }

    public void putString(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        putVarLong(utf8.length);
        putBytes(utf8, 0, utf8.length);
    }

    public void putBytes(byte[] source, int start, int end) {
        ensureCapacity(end - start);
        System.arraycopy(source, start, bytes, length, end - start);
        length += end - start;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    private void ensureCapacity(int extraBytes) {
        if (bytes.length - length < extraBytes) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, length + extraBytes));
        }
    }
}
