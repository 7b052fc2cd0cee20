package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.disk.DiskFile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A cursor over the records of a segment that verifies each CRC. Not thread-safe. */
final class JournalRecordReader {
    private static final int BUFFER_BYTES = 256 * 1024;

    private final JournalRecordCodec codec = new JournalRecordCodec();
    private final DiskFile file;
    private final long endOffset;
    private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).flip();

    /** The file offset that corresponds to the buffer's position. */
    private long offset;

    private int lastCrc;
    private long index;
    private long term;
    private LogEntry.Kind kind = LogEntry.Kind.NO_OP;
    private int payloadStart;
    private int payloadLength;
    private String corruption = "";

    /**
     * Creates a cursor.
     *
     * @param offset the offset of the first record
     * @param endOffset the offset at which reading stops
     * @param lastCrc the CRC that precedes the first record
     * @param previous the entry before the first record; its term is only a lower bound
     */
    JournalRecordReader(
            DiskFile file, long offset, long endOffset, int lastCrc, LogPosition previous) {
        this.file = file;
        this.offset = offset;
        this.endOffset = endOffset;
        this.lastCrc = lastCrc;
        this.index = previous.index();
        this.term = previous.term();
    }

    /**
     * Advances to the next record.
     *
     * @return false at the end or at a corrupt record; {@link #corruption} distinguishes the two
     */
    boolean next() throws IOException {
        if (endOffset - offset < JournalRecordCodec.HEADER_BYTES) {
            return false;
        }
        ensureBuffered(JournalRecordCodec.HEADER_BYTES);
        int start = buffer.position();
        int storedCrc = buffer.getInt(start);
        int size = buffer.getInt(start + 4);
        long recordIndex = buffer.getLong(start + 8);
        if (storedCrc == 0 && size == 0 && recordIndex == 0) {
            return false;
        }
        if (size < 0 || size > endOffset - offset - JournalRecordCodec.HEADER_BYTES) {
            return markCorrupt("a record of " + size + " bytes");
        }
        int recordBytes = JournalRecordCodec.HEADER_BYTES + size;
        ensureBuffered(recordBytes);
        start = buffer.position();
        buffer.putInt(start, lastCrc);
        if (codec.writeCrc(buffer, start, start + recordBytes) != storedCrc) {
            return markCorrupt("a wrong checksum");
        }
        long recordTerm = buffer.getLong(start + 16);
        if (recordIndex != index + 1 || recordTerm < term) {
            return markCorrupt("entry " + recordIndex + " of term " + recordTerm);
        }
        Optional<LogEntry.Kind> recordKind = JournalRecordCodec.kind(buffer.get(start + 24));
        if (recordKind.isEmpty()) {
            return markCorrupt("an entry of an unknown kind");
        }
        lastCrc = storedCrc;
        index = recordIndex;
        term = recordTerm;
        kind = recordKind.get();
        payloadStart = start + JournalRecordCodec.HEADER_BYTES;
        payloadLength = size;
        buffer.position(start + recordBytes);
        offset += recordBytes;
        return true;
    }

    private boolean markCorrupt(String description) {
        corruption = description + " at byte " + offset;
        return false;
    }

    /** Describes the corruption that stopped the reader, or returns an empty string. */
    String corruption() {
        return corruption;
    }

    /** Returns the offset of the next record. */
    long offset() {
        return offset;
    }

    /** Returns the CRC of the current record. */
    int lastCrc() {
        return lastCrc;
    }

    long index() {
        return index;
    }

    long term() {
        return term;
    }

    /** Returns the current record's {@link LogEntry#sizeBytes}. */
    int entrySizeBytes() {
        return payloadLength + LogEntry.OVERHEAD_BYTES;
    }

    LogEntry entry() {
        byte[] content = new byte[payloadLength];
        buffer.get(payloadStart, content);
        return new LogEntry(new LogPosition(index, term), kind, content);
    }

    /** Reads from the file if the buffer has fewer than {@code bytes} remaining. */
    private void ensureBuffered(int bytes) throws IOException {
        if (buffer.remaining() >= bytes) {
            return;
        }
        int buffered = buffer.remaining();
        ByteBuffer target =
                bytes > buffer.capacity()
                        ? ByteBuffer.allocate(bytes).put(buffer)
                        : buffer.compact();
        target.limit((int) Math.min(target.capacity(), endOffset - offset));
        file.read(target, offset + buffered);
        buffer = target.flip();
    }
}
