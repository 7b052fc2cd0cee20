package dev.portolan.replication.linux;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;

/** An open regular file or block device. Buffers must be direct. */
public final class OpenFile extends Descriptor {
    private static final int SEEK_END = 2;
    private static final int SEEK_DATA = 3;
    private static final int SYNC_FILE_RANGE_WRITE = 2;
    private static final int SYNC_FILE_RANGE_WRITE_AND_WAIT = 7;

    OpenFile(int fd, String path) {
        super(fd, path);
    }

    /** Fills the rest of the buffer, or as much of it as the file has after {@code offset}. */
    public void read(ByteBuffer buffer, long offset) throws IOException {
        long position = offset;
        while (buffer.hasRemaining()) {
            long count = transfer(SystemCall.PREAD64, "read", buffer, position);
            if (count == 0) {
                return;
            }
            position += count;
        }
    }

    /** Writes the rest of the buffer. */
    public void write(ByteBuffer buffer, long offset) throws IOException {
        long position = offset;
        while (buffer.hasRemaining()) {
            position += transfer(SystemCall.PWRITE64, "write", buffer, position);
        }
    }

    private long transfer(SystemCall call, String operation, ByteBuffer buffer, long offset)
            throws IOException {
        if (!buffer.isDirect()) {
            throw new IllegalArgumentException("the buffer must be direct");
        }
        long address = MemorySegment.ofBuffer(buffer).address();
        try {
            long count = check(operation, call.call(fd, address, buffer.remaining(), offset, 0));
            buffer.position(buffer.position() + (int) count);
            return count;
        } finally {
            Reference.reachabilityFence(buffer);
        }
    }

    /** Returns the size. Unlike {@link #status}, this works for a block device. */
    public long sizeBytes() throws IOException {
        return check("seek in", SystemCall.LSEEK64.call(fd, 0, SEEK_END));
    }

    /**
     * Returns the first offset from {@code offset} on that is not in a hole, or {@link
     * Long#MAX_VALUE}. Not valid for a block device.
     */
    public long nextData(long offset) throws IOException {
        long result = SystemCall.LSEEK64.call(fd, offset, SEEK_DATA);
        return result == -ErrnoException.ENXIO ? Long.MAX_VALUE : check("seek in", result);
    }

    public void resize(long sizeBytes) throws IOException {
        check("resize", SystemCall.FTRUNCATE64.call(fd, sizeBytes));
    }

    /** Starts writing the dirty pages, so that a later {@link #sync} is short. */
    public void startWriteback() throws IOException {
        check("write back", SystemCall.SYNC_FILE_RANGE.call(fd, 0, 0, SYNC_FILE_RANGE_WRITE, 0));
    }

    /** Writes the dirty pages and waits for them. This write-protects their memory mappings. */
    public void writeBack() throws IOException {
        check(
                "write back",
                SystemCall.SYNC_FILE_RANGE.call(fd, 0, 0, SYNC_FILE_RANGE_WRITE_AND_WAIT, 0));
    }
}
