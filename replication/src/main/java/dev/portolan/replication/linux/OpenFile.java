package dev.portolan.replication.linux;

import dev.portolan.replication.linux.SystemCall.Scratch;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;

/** An open regular file or block device. Buffers must be direct. */
public final class OpenFile extends Descriptor {
    /** The unit of {@link #sharedBlocks}. */
    public static final int BLOCK_BYTES = 4096;

    private static final int SEEK_END = 2;
    private static final int SEEK_DATA = 3;
    private static final int SEEK_HOLE = 4;
    private static final int SYNC_FILE_RANGE_WRITE = 2;
    private static final int SYNC_FILE_RANGE_WRITE_AND_WAIT = 7;
    private static final long FS_IOC_FIEMAP = 0xc020660bL;
    private static final int FIEMAP_FLAG_SYNC = 0x1;
    private static final int FIEMAP_EXTENT_LAST = 0x1;
    private static final int FIEMAP_EXTENT_SHARED = 0x2000;
    private static final int FIEMAP_BYTES = 32;
    private static final int EXTENT_BYTES = 56;
    private static final int EXTENTS_PER_CALL = (Scratch.DATA_BYTES - FIEMAP_BYTES) / EXTENT_BYTES;
    private static final int POSIX_FADV_DONTNEED = 4;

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

    /**
     * Flushes the file, and returns the disk address of each whole block in a range that it shares
     * with another file. Other blocks get 0. So do those with any further flag of FIEMAP, such as
     * compressed, inline, unwritten or delayed ones, whose address does not identify their bytes.
     */
    public long[] sharedBlocks(long start, int bytes) {
        ByteBuffer data = Scratch.current().data;
        long[] addresses = new long[bytes / BLOCK_BYTES];
        long mapped = 0;
        int count = EXTENTS_PER_CALL;
        while (mapped < bytes && count == EXTENTS_PER_CALL) {
            count = mapExtents(start + mapped, bytes - mapped, EXTENTS_PER_CALL);
            for (int i = 0; i < count; i++) {
                int extent = FIEMAP_BYTES + i * EXTENT_BYTES;
                long from = data.getLong(extent) - start;
                long block = Math.ceilDiv(Math.max(mapped, from), BLOCK_BYTES);
                mapped = Math.max(mapped + 1, from + data.getLong(extent + 16));
                boolean plain =
                        (data.getInt(extent + 40) & ~FIEMAP_EXTENT_LAST) == FIEMAP_EXTENT_SHARED;
                for (; plain && block < Math.min(addresses.length, mapped / BLOCK_BYTES); block++) {
                    addresses[(int) block] = data.getLong(extent + 8) + block * BLOCK_BYTES - from;
                }
            }
        }
        return addresses;
    }

    /** Returns the number of extents, or {@link Integer#MAX_VALUE} if it is not known. */
    public int extentCount() {
        int count = mapExtents(0, Long.MAX_VALUE, 0);
        return count < 0 ? Integer.MAX_VALUE : count;
    }

    /** Fills a {@code struct fiemap}, and returns the number of its extents, or -1. */
    private int mapExtents(long offset, long length, int capacity) {
        Scratch scratch = Scratch.current();
        scratch.data.putLong(0, offset).putLong(8, length).putInt(16, FIEMAP_FLAG_SYNC);
        scratch.data.putInt(20, 0).putInt(24, capacity).putInt(28, 0);
        long result = SystemCall.IOCTL.call(fd, FS_IOC_FIEMAP, scratch.dataAddress);
        return result < 0 ? -1 : scratch.data.getInt(20);
    }

    /** Returns the end of the data at {@code offset}: the start of a hole, or the file's size. */
    public long nextHole(long offset) throws IOException {
        return check("seek in", SystemCall.LSEEK64.call(fd, offset, SEEK_HOLE));
    }

    public void resize(long sizeBytes) throws IOException {
        check("resize", SystemCall.FTRUNCATE64.call(fd, sizeBytes));
    }

    /** Starts writing the dirty pages, so that a later {@link #sync} is short. */
    public void startWriteback() throws IOException {
        check("write back", SystemCall.SYNC_FILE_RANGE.call(fd, 0, 0, SYNC_FILE_RANGE_WRITE, 0));
    }

    /** Starts writing the dirty pages, and drops the clean ones from the cache. Only a hint. */
    public void releaseCache() {
        var _ = SystemCall.POSIX_FADVISE.call(fd, 0, 0, POSIX_FADV_DONTNEED, 0);
    }

    /** Writes the dirty pages and waits for them. This write-protects their memory mappings. */
    public void writeBack() throws IOException {
        check(
                "write back",
                SystemCall.SYNC_FILE_RANGE.call(fd, 0, 0, SYNC_FILE_RANGE_WRITE_AND_WAIT, 0));
    }
}
