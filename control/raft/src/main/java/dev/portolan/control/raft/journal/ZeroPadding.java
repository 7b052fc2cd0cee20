package dev.portolan.control.raft.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The zero bytes that fill the unused part of a journal segment. */
final class ZeroPadding {
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(CHUNK_BYTES).asReadOnlyBuffer();

    private ZeroPadding() {}

    /** A positional write to a file, or to a writer that wraps one. */
    interface Sink {
        void write(ByteBuffer bytes, long position) throws IOException;
    }

    /** Zeroes the offsets {@code from} (inclusive) to {@code to} (exclusive). */
    static void write(Sink file, long from, long to) throws IOException {
        for (long offset = from; offset < to; offset += CHUNK_BYTES) {
            file.write(ZEROS.slice(0, (int) Math.min(CHUNK_BYTES, to - offset)), offset);
        }
    }

    /** Returns true if all remaining bytes of the buffer are zero. */
    static boolean isAllZero(ByteBuffer bytes) {
        for (int offset = bytes.position(); offset < bytes.limit(); offset += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, bytes.limit() - offset);
            if (!bytes.slice(offset, length).equals(ZEROS.slice(0, length))) {
                return false;
            }
        }
        return true;
    }
}
