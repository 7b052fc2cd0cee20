package dev.portolan.control.journal;

import dev.portolan.control.raft.Position;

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
 * @param disk the disk ID of the node that owns the journal
 * @param base the entry before the segment's first entry
 * @param chain the CRC of the last record of the previous segment
 */
record FileHeader(long disk, Position base, int chain) {
    /**
 * The encoded size, including padding.
 */
    static final int BYTES = 64;

    static final int FORMAT = 1;

    private static final long KIND =
            ByteBuffer.wrap("PTLNLOG.".getBytes(StandardCharsets.US_ASCII)).getLong();

    /**
 * Returns the header's CRC, which seeds the CRC of the first record.
 */
    int seal() {
        return put(ByteBuffer.allocate(BYTES), new Records());
    }

    /**
 * Writes the header to {@code out} and returns its CRC.
 */
    int put(ByteBuffer out, Records records) {
        int start = out.position();
        out.putInt(0)
                .putLong(KIND)
                .putInt(FORMAT)
                .putLong(disk)
                .putLong(base.index())
                .putLong(base.term())
                .putInt(chain);
        while (out.position() < start + BYTES) {
            out.put((byte) 0);
        }
        return records.seal(out, start, start + BYTES);
    }

    /**
 * Parses a header, or returns empty if it is corrupt.
 * @param where the file name, for error messages
 * @throws IllegalStateException if the format is newer than this release supports
 */
    static Optional<FileHeader> read(ByteBuffer in, String where) {
        int sum = in.getInt(0);
        in.putInt(0, 0);
        if (new Records().seal(in, 0, BYTES) != sum || in.getLong(Integer.BYTES) != KIND) {
            return Optional.empty();
        }
        in.position(Integer.BYTES + Long.BYTES);
        Formats.check(where, in.getInt(), FORMAT);
        return Optional.of(
                new FileHeader(
                        in.getLong(), new Position(in.getLong(), in.getLong()), in.getInt()));
    }
}
