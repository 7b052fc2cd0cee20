package dev.portolan.replication.mover;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;

import dev.portolan.replication.generation.PageDigests;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The decoded payload of a PAGES frame: consecutive pages of one file, as sent by {@link
 * PageSegmentWriter}.
 *
 * @param entryIndex the file's index in the manifest
 * @param content the uncompressed pages, in an array-backed buffer whose position may be nonzero
 */
record PageSegment(int entryIndex, int firstPage, ByteBuffer content) {
    /** Limits a received segment to 1 MiB. */
    static final int MAX_PAGES = (1 << 20) / PageDigests.PAGE_BYTES;

    /** The header has the entry index, the first page, the length and the codec. */
    static final int HEADER_BYTES = 13;

    static final byte CODEC_RAW = 0;
    static final byte CODEC_ZSTD = 1;

    static PageSegment parse(MoverFrame frame) throws IOException {
        if (frame.payload().length < HEADER_BYTES) {
            throw new IOException("truncated segment header");
        }
        ByteBuffer in = frame.buffer();
        int entryIndex = in.getInt();
        int firstPage = in.getInt();
        int length = in.getInt();
        byte codec = in.get();
        if (length < 1 || length > MAX_PAGES * PageDigests.PAGE_BYTES) {
            throw new IOException("invalid segment length: " + length + " bytes");
        }
        ByteBuffer content =
                switch (codec) {
                    case CODEC_RAW -> in;
                    case CODEC_ZSTD -> decompress(in, length);
                    default -> throw new IOException("unknown segment codec " + codec);
                };
        if (content.remaining() != length) {
            throw new IOException("the segment's length does not match its header");
        }
        return new PageSegment(entryIndex, firstPage, content);
    }

    private static ByteBuffer decompress(ByteBuffer body, int length) throws IOException {
        byte[] content = new byte[length];
        long decompressedBytes;
        try {
            decompressedBytes =
                    Zstd.decompressByteArray(
                            content,
                            0,
                            length,
                            body.array(),
                            body.arrayOffset() + body.position(),
                            body.remaining());
        } catch (ZstdException e) {
            throw new IOException("cannot decompress segment: " + e.getMessage(), e);
        }
        if (Zstd.isError(decompressedBytes) || decompressedBytes != length) {
            throw new IOException("the segment does not decompress to its declared length");
        }
        return ByteBuffer.wrap(content);
    }
}
