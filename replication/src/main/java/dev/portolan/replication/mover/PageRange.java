package dev.portolan.replication.mover;

import java.nio.ByteBuffer;

/**
 * A range of pages that the receiver requests in a NEED frame.
 *
 * @param entryIndex the file's index in the manifest
 */
record PageRange(int entryIndex, int firstPage, int count) {
    static final int ENCODED_BYTES = 12;

    static PageRange read(ByteBuffer in) {
        return new PageRange(in.getInt(), in.getInt(), in.getInt());
    }

    void write(ByteBuffer out) {
        out.putInt(entryIndex).putInt(firstPage).putInt(count);
    }
}
