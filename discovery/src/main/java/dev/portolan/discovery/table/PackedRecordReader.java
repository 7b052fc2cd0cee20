package dev.portolan.discovery.table;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A sequential decoder for the fields that {@link PackedRecordWriter} encodes. Not thread-safe. */
public final class PackedRecordReader {
    private final byte[] bytes;
    private final int end;
    private int position;

    PackedRecordReader(byte[] bytes, int start, int end) {
        this.bytes = bytes;
        this.position = start;
        this.end = end;
    }

    public static PackedRecordReader of(byte[] record) {
        return new PackedRecordReader(record, 0, record.length);
    }

    public boolean hasMore() {
        return position < end;
    }

    public int readByte() {
        return bytes[position++];
    }

    public long readVarLong() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[position++];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** Reads a varint that is known to fit into an int. */
    public int readVarInt() {
        return (int) readVarLong();
    }

    public String readString() {
        int length = readVarInt();
        String text = new String(bytes, position, length, StandardCharsets.UTF_8);
        position += length;
        return text;
    }

    /** Returns an independent reader at the same position. */
    public PackedRecordReader duplicate() {
        return new PackedRecordReader(bytes, position, end);
    }

    /** Returns a reader for the next {@code length} bytes, and skips them in this one. */
    public PackedRecordReader slice(int length) {
        var slice = new PackedRecordReader(bytes, position, position + length);
        position += length;
        return slice;
    }

    public void skip(int length) {
        position += length;
    }

    public byte[] readBytes(int length) {
        byte[] copy = Arrays.copyOfRange(bytes, position, position + length);
        position += length;
        return copy;
    }

    /** Returns a copy of the remaining bytes. */
    public byte[] readRemaining() {
        return readBytes(end - position);
    }
}
