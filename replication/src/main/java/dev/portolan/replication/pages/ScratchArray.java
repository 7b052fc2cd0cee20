package dev.portolan.replication.pages;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An array of longs without an upper bound, at first all zeros, of which at most 128 KiB are in the
 * heap. The rest is in an unnamed file, so a crash leaves nothing. Reading never writes, and so
 * works on a full disk. Not thread-safe.
 */
final class ScratchArray implements AutoCloseable {
    static final String FILE_PREFIX = "scratch-";

    private static final int BLOCK_BYTES = 1024;
    private static final int BLOCK_LONGS = BLOCK_BYTES / Long.BYTES;
    private static final int CACHED_BLOCKS = 64;

    private record Block(long number, ByteBuffer bytes) {}

    private final Path directory;

    // Two direct-mapped caches. No block is in both.
    private final @Nullable Block[] clean = new Block[CACHED_BLOCKS];
    private final @Nullable Block[] dirty = new Block[CACHED_BLOCKS];

    /** Not a FileChannel, which an interrupt of one thread would close for all. */
    private @Nullable RandomAccessFile file;

    private long fileBlocks;

    ScratchArray(Path directory) {
        this.directory = directory;
    }

    long get(long index) throws IOException {
        return block(index / BLOCK_LONGS).bytes().getLong(offset(index));
    }

    void set(long index, long value) throws IOException {
        Block block = block(index / BLOCK_LONGS);
        int slot = slot(block.number());
        Block evicted = dirty[slot];
        if (evicted == null || evicted.number() != block.number()) {
            if (evicted != null) {
                write(evicted);
            }
            dirty[slot] = block;
            clean[slot] = evicted;
        }
        block.bytes().putLong(offset(index), value);
    }

    private Block block(long number) throws IOException {
        int slot = slot(number);
        Block block = dirty[slot];
        if (block == null || block.number() != number) {
            block = clean[slot];
        }
        if (block == null || block.number() != number) {
            byte[] bytes = new byte[BLOCK_BYTES];
            if (number < fileBlocks) {
                fileAt(number).readFully(bytes);
            }
            block = new Block(number, ByteBuffer.wrap(bytes));
            clean[slot] = block;
        }
        return block;
    }

    @SuppressWarnings("ByteBufferBackingArray") // A block is never a slice.
    private void write(Block block) throws IOException {
        fileAt(block.number()).write(block.bytes().array());
        fileBlocks = Math.max(fileBlocks, block.number() + 1);
    }

    private RandomAccessFile fileAt(long blockNumber) throws IOException {
        if (file == null) {
            Path path = Files.createTempFile(directory, FILE_PREFIX, "");
            file = new RandomAccessFile(path.toFile(), "rw");
            Files.deleteIfExists(path);
        }
        file.seek(blockNumber * BLOCK_BYTES);
        return file;
    }

    private static int slot(long blockNumber) {
        return (int) (blockNumber % CACHED_BLOCKS);
    }

    private static int offset(long index) {
        return (int) (index % BLOCK_LONGS) * Long.BYTES;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
