package dev.portolan.control.raft.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file on a {@link Disk}. Not thread-safe. */
public interface DiskFile extends AutoCloseable {
    long size() throws IOException;

    /** Writes all remaining bytes, starting at {@code position}. */
    void write(ByteBuffer bytes, long position) throws IOException;

    /**
     * Fills {@code target} with the bytes starting at {@code position}.
     *
     * @throws java.io.EOFException if the file is too short
     */
    void read(ByteBuffer target, long position) throws IOException;

    /** Blocks until all earlier writes are durable. */
    void sync() throws IOException;

    @Override
    void close() throws IOException;
}
