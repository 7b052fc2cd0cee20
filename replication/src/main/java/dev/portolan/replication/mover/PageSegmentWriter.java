package dev.portolan.replication.mover;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdException;

import dev.portolan.replication.generation.ManifestEntry;
import dev.portolan.replication.generation.PageDigests;
import dev.portolan.replication.generation.PageFiles;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.BitSet;

/**
 * Writes pages as {@link PageSegment} frames, compressed with zstd if that saves at least 1/16.
 * Reuses two buffers for all segments. Not thread-safe; {@link #close} frees the native compressor.
 */
final class PageSegmentWriter implements AutoCloseable {
    private static final int ZSTD_LEVEL = 1;

    /** The number of segments of a file that are sent raw after an incompressible one. */
    private static final int COMPRESSION_BACKOFF_SEGMENTS = 7;

    private final DataOutputStream out;
    private final ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(ZSTD_LEVEL);
    private final byte[] content = new byte[PageFiles.BATCH_PAGES * PageDigests.PAGE_BYTES];
    private final byte[] payload = new byte[PageSegment.HEADER_BYTES + content.length];
    private int segmentsToSkip;

    PageSegmentWriter(DataOutputStream out) {
        this.out = out;
    }

    /**
     * Sends the given pages of one file.
     *
     * @param entryIndex the file's index in the manifest
     */
    void write(int entryIndex, ManifestEntry.RegularFile entry, FileChannel file, BitSet pages)
            throws IOException {
        segmentsToSkip = 0;
        int first = pages.nextSetBit(0);
        while (first >= 0) {
            int end = Math.min(pages.nextClearBit(first), first + PageFiles.BATCH_PAGES);
            int length = PageFiles.read(file, entry.pages(), first, end, content);
            int compressedBytes = compress(length);
            int bodyBytes = compressedBytes < 0 ? length : compressedBytes;
            if (compressedBytes < 0) {
                System.arraycopy(content, 0, payload, PageSegment.HEADER_BYTES, length);
            }
            ByteBuffer.wrap(payload)
                    .putInt(entryIndex)
                    .putInt(first)
                    .putInt(length)
                    .put(compressedBytes < 0 ? PageSegment.CODEC_RAW : PageSegment.CODEC_ZSTD);
            MoverFrame.write(
                    out, MoverFrame.Type.PAGES, payload, PageSegment.HEADER_BYTES + bodyBytes);
            first = pages.nextSetBit(end);
        }
    }

    /**
     * Compresses into the payload buffer. Returns the compressed size, or -1 to send the segment
     * raw.
     */
    private int compress(int length) {
        if (segmentsToSkip > 0) {
            segmentsToSkip--;
            return -1;
        }
        int maxCompressedBytes = length - length / 16;
        try {
            return zstd.compressByteArray(
                    payload, PageSegment.HEADER_BYTES, maxCompressedBytes, content, 0, length);
        } catch (ZstdException e) {
            // The output exceeded the limit, so the data is not worth compressing.
            segmentsToSkip = COMPRESSION_BACKOFF_SEGMENTS;
            return -1;
        }
    }

    @Override
    public void close() {
        zstd.close();
    }
}
