package dev.portolan.control.store.snapshot;

import dev.portolan.control.store.log.LogIndex;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * The layout of a snapshot file. Numbers are big-endian, and each section has its own checksum. All
 * chunks but the last have the size given in the header, so a chunk's offset follows from its
 * number. Equal states at the same index produce identical files.
 *
 * <pre>
 * header   "PTLNSNAP"  format:4  chunk bytes:4  index:8            crc32c:4
 * chunk    number:4  length:4  crc32c:4  content
 * trailer  "PTLNDONE"  chunks:4  content bytes:8  sha-256 of the content:32  crc32c:4
 * </pre>
 */
final class SnapshotFormat {
    static final int FORMAT = 1;
    static final int CHUNK_BYTES = 1 << 20;
    static final int HEADER_BYTES = 28;
    static final int CHUNK_HEADER_BYTES = 12;
    static final int TRAILER_BYTES = 56;
    static final int DIGEST_BYTES = 32;

    private static final byte[] HEADER_MAGIC = "PTLNSNAP".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TRAILER_MAGIC = "PTLNDONE".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_CHUNK_BYTES = 1 << 26;

    private SnapshotFormat() {}

    static ByteBuffer header(LogIndex index, int chunkBytes) {
        ByteBuffer header =
                ByteBuffer.allocate(HEADER_BYTES)
                        .put(HEADER_MAGIC)
                        .putInt(FORMAT)
                        .putInt(chunkBytes)
                        .putLong(index.value());
        return appendChecksum(header);
    }

    /**
     * A decoded file header.
     *
     * @param chunkBytes the content size of every chunk but the last
     */
    record Header(LogIndex index, int chunkBytes) {}

    static Header readHeader(ByteBuffer header, SnapshotErrorContext errorContext) {
        verifySection(header, HEADER_MAGIC, errorContext, "has no valid snapshot header");
        int format = header.getInt();
        if (format != FORMAT) {
            throw new SnapshotException(
                    errorContext
                            + " has format "
                            + format
                            + ", this version reads "
                            + FORMAT
                            + ": start the version that wrote it, or a newer one");
        }
        int chunkBytes = header.getInt();
        long index = header.getLong();
        if (index < 0 || chunkBytes < 1 || chunkBytes > MAX_CHUNK_BYTES) {
            throw errorContext.damaged(
                    "has an invalid header with chunk size " + chunkBytes + " and index " + index);
        }
        return new Header(new LogIndex(index), chunkBytes);
    }

    static ByteBuffer chunkHeader(int number, ByteBuffer content) {
        return ByteBuffer.allocate(CHUNK_HEADER_BYTES)
                .putInt(number)
                .putInt(content.remaining())
                .putInt(chunkChecksum(number, content))
                .flip();
    }

    /** Returns the CRC32C of a chunk's number, length and content. */
    static int chunkChecksum(int number, ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(
                ByteBuffer.allocate(2 * Integer.BYTES)
                        .putInt(number)
                        .putInt(content.remaining())
                        .flip());
        crc.update(content.duplicate());
        return (int) crc.getValue();
    }

    static ByteBuffer trailer(SnapshotManifest manifest) {
        ByteBuffer trailer =
                ByteBuffer.allocate(TRAILER_BYTES)
                        .put(TRAILER_MAGIC)
                        .putInt(manifest.chunks())
                        .putLong(manifest.bytes())
                        .put(HexFormat.of().parseHex(manifest.digest()));
        return appendChecksum(trailer);
    }

    static SnapshotManifest readTrailer(
            ByteBuffer trailer, Header header, SnapshotErrorContext errorContext) {
        verifySection(trailer, TRAILER_MAGIC, errorContext, "has no valid snapshot trailer");
        int chunks = trailer.getInt();
        long bytes = trailer.getLong();
        byte[] digest = new byte[DIGEST_BYTES];
        trailer.get(digest);
        return new SnapshotManifest(
                header.index(),
                header.chunkBytes(),
                chunks,
                bytes,
                HexFormat.of().formatHex(digest));
    }

    static long chunkOffset(int chunk, int chunkBytes) {
        return HEADER_BYTES + (long) chunk * (CHUNK_HEADER_BYTES + chunkBytes);
    }

    private static void verifySection(
            ByteBuffer section, byte[] magic, SnapshotErrorContext errorContext, String problem) {
        byte[] actualMagic = new byte[magic.length];
        section.get(actualMagic);
        boolean magicMatches = Arrays.equals(actualMagic, magic);
        if (!magicMatches
                || section.getInt(section.limit() - Integer.BYTES) != sectionChecksum(section)) {
            throw errorContext.damaged(problem);
        }
    }

    private static ByteBuffer appendChecksum(ByteBuffer section) {
        return section.putInt(sectionChecksum(section)).flip();
    }

    private static int sectionChecksum(ByteBuffer section) {
        CRC32C crc = new CRC32C();
        crc.update(section.duplicate().rewind().limit(section.capacity() - Integer.BYTES));
        return (int) crc.getValue();
    }
}
