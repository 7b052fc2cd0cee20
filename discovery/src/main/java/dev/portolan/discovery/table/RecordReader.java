package dev.portolan.discovery.table;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A sequential decoder for the fields that {@link RecordWriter} encodes. Not thread-safe.
 */
public final class RecordReader {
    private final byte[] bytes;
    private final int end;
    private int at;

    RecordReader(byte[] bytes, int start, int end) {
        this.bytes = bytes;
        this.at = start;
        this.end = end;
    }

    public static RecordReader of(byte[] record) {
        return new RecordReader(record, 0, record.length);
    }

    public boolean hasMore() {
        return at < end;
    }

    public int readByte() {
        return bytes[at++];
    }

    public long readNumber() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[at++];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /**
 * Reads a varint that is known to fit into an int.
 */
    public int readCount() {
        return (int) readNumber();
    }

    public String readText() {
        int length = readCount();
        String text = new String(bytes, at, length, StandardCharsets.UTF_8);
        at += length;
        return text;
    }

    /**
 * Returns an independent reader at the same position.
 */
    public RecordReader rest() {
        return new RecordReader(bytes, at, end);
    }

    /**
 * Returns a reader for the next {@code length} bytes, and skips them in this one.
 */
    public RecordReader slice(int length) {
        var slice = new RecordReader(bytes, at, at + length);
        at += length;
        return slice;
    }

    public void skip(int length) {
        at += length;
    }

    public byte[] readBytes(int length) {
        byte[] read = Arrays.copyOfRange(bytes, at, at + length);
        at += length;
        return read;
    }

    /**
 * Returns a copy of the remaining bytes.
 */
    public byte[] readRest() {
        return readBytes(end - at);
    }
}
