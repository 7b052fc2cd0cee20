package dev.portolan.control.journal;

import dev.portolan.control.raft.Entry;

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
final class Records {
    static final int HEADER = 2 * Integer.BYTES + 2 * Long.BYTES + 1;

    private final CRC32C crc = new CRC32C();

    static int bytes(Entry entry) {
        return HEADER + entry.payload().length;
    }

    /**
 * Encodes an entry into {@code out} and returns the CRC of its record.
 */
    int put(ByteBuffer out, Entry entry, int chain) {
        int start = out.position();
        byte[] payload = entry.payload();
        out.putInt(chain)
                .putInt(payload.length)
                .putLong(entry.index())
                .putLong(entry.term())
                .put((byte) code(entry.kind()))
                .put(payload);
        return seal(out, start, out.position());
    }

    /**
 * Computes the CRC of a record whose CRC field holds the previous CRC, stores it in that field and returns it.
 */
    int seal(ByteBuffer bytes, int start, int end) {
        int limit = bytes.limit();
        crc.reset();
        crc.update(bytes.limit(end).position(start));
        bytes.limit(limit);
        int sum = (int) crc.getValue();
        bytes.putInt(start, sum);
        return sum;
    }

    private static int code(Entry.Kind kind) {
        return switch (kind) {
            case BEGIN -> 1;
            case COMMAND -> 2;
            case MEMBERS -> 3;
        };
    }

    static Optional<Entry.Kind> kind(int code) {
        return switch (code) {
            case 1 -> Optional.of(Entry.Kind.BEGIN);
            case 2 -> Optional.of(Entry.Kind.COMMAND);
            case 3 -> Optional.of(Entry.Kind.MEMBERS);
            default -> Optional.empty();
        };
    }
}
