package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.LogEntry;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The on-disk encoding of log entries. Numbers are big-endian, and zeros follow the last record.
 *
 * <pre>
 * crc32c:4  payloadLength:4  index:8  term:8  kind:1  payload
 * </pre>
 *
 * The CRCs form a chain: each is computed with the previous record's CRC in the CRC field. A stale
 * record that remains after an overwritten one therefore fails its check. Not thread-safe.
 */
final class JournalRecordCodec {
    static final int HEADER_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES + 1;

    private final CRC32C crc = new CRC32C();

    static int encodedSize(LogEntry entry) {
        return HEADER_BYTES + entry.payload().length;
    }

    /** Encodes an entry into {@code out} and returns the CRC of its record. */
    int write(ByteBuffer out, LogEntry entry, int previousCrc) {
        int start = out.position();
        byte[] payload = entry.payload();
        out.putInt(previousCrc)
                .putInt(payload.length)
                .putLong(entry.index())
                .putLong(entry.term())
                .put((byte) code(entry.kind()))
                .put(payload);
        return writeCrc(out, start, out.position());
    }

    /**
     * Computes the CRC of a record whose CRC field holds the previous CRC, stores it in that field
     * and returns it.
     */
    int writeCrc(ByteBuffer bytes, int start, int end) {
        int limit = bytes.limit();
        crc.reset();
        crc.update(bytes.limit(end).position(start));
        bytes.limit(limit);
        int checksum = (int) crc.getValue();
        bytes.putInt(start, checksum);
        return checksum;
    }

    private static int code(LogEntry.Kind kind) {
        return switch (kind) {
            case NO_OP -> 1;
            case COMMAND -> 2;
            case CONF_CHANGE -> 3;
        };
    }

    static Optional<LogEntry.Kind> kind(int code) {
        return switch (code) {
            case 1 -> Optional.of(LogEntry.Kind.NO_OP);
            case 2 -> Optional.of(LogEntry.Kind.COMMAND);
            case 3 -> Optional.of(LogEntry.Kind.CONF_CHANGE);
            default -> Optional.empty();
        };
    }
}
