package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.LogPosition;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The header of a journal segment. It is part of the CRC chain, so a segment is valid only after
 * the segment that it was written after. Numbers are big-endian, sizes are in bytes:
 *
 * <pre>
 * crc32c:4 (computed with this field zeroed)  "PTLNLOG.":8  format:4
 * diskId:8  index:8  term:8  previousCrc:4  zero padding to 64 bytes
 * </pre>
 *
 * @param diskId the disk ID of the node that owns the journal
 * @param base the entry before the segment's first entry
 * @param previousCrc the CRC of the last record of the previous segment
 */
record JournalSegmentHeader(long diskId, LogPosition base, int previousCrc) {
    /** The encoded size, including padding. */
    static final int BYTES = 64;

    static final int FORMAT = 1;

    private static final long MAGIC =
            ByteBuffer.wrap("PTLNLOG.".getBytes(StandardCharsets.US_ASCII)).getLong();

    /** Returns the header's CRC, which seeds the CRC of the first record. */
    int crc() {
        return write(ByteBuffer.allocate(BYTES), new JournalRecordCodec());
    }

    /** Writes the header to {@code out} and returns its CRC. */
    int write(ByteBuffer out, JournalRecordCodec codec) {
        int start = out.position();
        out.putInt(0)
                .putLong(MAGIC)
                .putInt(FORMAT)
                .putLong(diskId)
                .putLong(base.index())
                .putLong(base.term())
                .putInt(previousCrc);
        while (out.position() < start + BYTES) {
            out.put((byte) 0);
        }
        return codec.writeCrc(out, start, start + BYTES);
    }

    /**
     * Parses a header, or returns empty if it is corrupt.
     *
     * @param fileName the file name, for error messages
     * @throws IllegalStateException if the format is newer than this release supports
     */
    static Optional<JournalSegmentHeader> read(ByteBuffer in, String fileName) {
        int storedCrc = in.getInt(0);
        in.putInt(0, 0);
        if (new JournalRecordCodec().writeCrc(in, 0, BYTES) != storedCrc
                || in.getLong(Integer.BYTES) != MAGIC) {
            return Optional.empty();
        }
        in.position(Integer.BYTES + Long.BYTES);
        FormatVersions.checkSupported(fileName, in.getInt(), FORMAT);
        return Optional.of(
                new JournalSegmentHeader(
                        in.getLong(), new LogPosition(in.getLong(), in.getLong()), in.getInt()));
    }
}
