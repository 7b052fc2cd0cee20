package dev.portolan.control.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The zero bytes that fill the unused part of a journal segment.
 */
final class Zeros {
    private static final int PIECE = 256 * 1024;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(PIECE).asReadOnlyBuffer();

    private Zeros() {}

    /**
 * A positional write to a file, or to a writer that wraps one.
 */
    interface Target {
        void write(ByteBuffer bytes, long position) throws IOException;
    }

    /**
 * Zeroes the offsets {@code from} (inclusive) to {@code to} (exclusive).
 */
    static void write(Target file, long from, long to) throws IOException {
        for (long at = from; at < to; at += PIECE) {
            file.write(ZEROS.slice(0, (int) Math.min(PIECE, to - at)), at);
        }
    }

    /**
 * Returns true if all remaining bytes of the buffer are zero.
 */
    static boolean fill(ByteBuffer bytes) {
        for (int at = bytes.position(); at < bytes.limit(); at += PIECE) {
            int length = Math.min(PIECE, bytes.limit() - at);
            if (!bytes.slice(at, length).equals(ZEROS.slice(0, length))) {
                return false;
            }
        }
        return true;
    }
}
