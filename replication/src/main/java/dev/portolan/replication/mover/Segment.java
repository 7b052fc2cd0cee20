package dev.portolan.replication.mover;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;

import dev.portolan.replication.generation.PageDigests;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The decoded payload of a PAGES frame: consecutive pages of one file, as sent by {@link SegmentWriter}.
 * @param entry the file's index in the manifest
 * @param content the uncompressed pages, in an array-backed buffer whose position may be nonzero
 */
record Segment(int entry, int firstPage, ByteBuffer content) {
    /**
 * Limits a received segment to 1 MiB.
 */
    static final int PAGES = (1 << 20) / PageDigests.PAGE;

    /**
 * The header has the entry index, the first page, the length and the codec.
 */
    static final int HEADER = 13;

    static final byte RAW = 0;
    static final byte ZSTD = 1;

    static Segment parse(Frame frame) throws IOException {
        if (frame.payload().length < HEADER) {
            throw new IOException("truncated segment header");
        }
        ByteBuffer in = frame.buffer();
        int entry = in.getInt();
        int firstPage = in.getInt();
        int length = in.getInt();
        byte codec = in.get();
        if (length < 1 || length > PAGES * PageDigests.PAGE) {
            throw new IOException("invalid segment length: " + length + " bytes");
        }
        ByteBuffer content =
                switch (codec) {
                    case RAW -> in;
                    case ZSTD -> unpack(in, length);
                    default -> throw new IOException("unknown segment codec " + codec);
                };
        if (content.remaining() != length) {
            throw new IOException("the segment's length does not match its header");
        }
        return new Segment(entry, firstPage, content);
    }

    private static ByteBuffer unpack(ByteBuffer body, int length) throws IOException {
        byte[] content = new byte[length];
        long unpacked;
        try {
            unpacked =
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
        if (Zstd.isError(unpacked) || unpacked != length) {
            throw new IOException("the segment does not decompress to its declared length");
        }
        return ByteBuffer.wrap(content);
    }
}
