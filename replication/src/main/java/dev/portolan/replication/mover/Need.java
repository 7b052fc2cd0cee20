package dev.portolan.replication.mover;

import java.nio.ByteBuffer;

/**
 * A range of pages that the receiver requests in a NEED frame.
 * @param entry the file's index in the manifest
 */
record Need(int entry, int firstPage, int count) {
    static final int WIDTH = 12;

    static Need read(ByteBuffer in) {
        return new Need(in.getInt(), in.getInt(), in.getInt());
    }

    void write(ByteBuffer out) {
        out.putInt(entry).putInt(firstPage).putInt(count);
    }
}
