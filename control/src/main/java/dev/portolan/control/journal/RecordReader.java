package dev.portolan.control.journal;

import dev.portolan.control.disk.DiskFile;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Position;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A cursor over the records of a segment that verifies each CRC. Not thread-safe.
 */
final class RecordReader {
    private static final int BUFFER = 256 * 1024;

    private final Records records = new Records();
    private final DiskFile file;
    private final long end;
    private ByteBuffer buffer = ByteBuffer.allocate(BUFFER).flip();

    /**
 * The file offset that corresponds to the buffer's position.
 */
    private long at;

    private int chain;
    private long index;
    private long term;
    private Entry.Kind kind = Entry.Kind.BEGIN;
    private int payload;
    private int length;
    private String damage = "";

    /**
 * Creates a cursor.
 * @param at the offset of the first record
 * @param end the offset at which reading stops
 * @param chain the CRC that precedes the first record
 * @param before the entry before the first record; its term is only a lower bound
 */
    RecordReader(DiskFile file, long at, long end, int chain, Position before) {
        this.file = file;
        this.at = at;
        this.end = end;
        this.chain = chain;
        this.index = before.index();
        this.term = before.term();
    }

    /**
 * Advances to the next record.
 * @return false at the end or at a corrupt record; {@link #damage} distinguishes the two
 */
    boolean next() throws IOException {
        if (end - at < Records.HEADER) {
            return false;
        }
        need(Records.HEADER);
        int start = buffer.position();
        int sum = buffer.getInt(start);
        int size = buffer.getInt(start + 4);
        long number = buffer.getLong(start + 8);
        if (sum == 0 && size == 0 && number == 0) {
            return false;
        }
        if (size < 0 || size > end - at - Records.HEADER) {
            return damaged("a record of " + size + " bytes");
        }
        int whole = Records.HEADER + size;
        need(whole);
        start = buffer.position();
        buffer.putInt(start, chain);
        if (records.seal(buffer, start, start + whole) != sum) {
            return damaged("a wrong checksum");
        }
        long written = buffer.getLong(start + 16);
        if (number != index + 1 || written < term) {
            return damaged("entry " + number + " of term " + written);
        }
        Optional<Entry.Kind> known = Records.kind(buffer.get(start + 24));
        if (known.isEmpty()) {
            return damaged("an entry of an unknown kind");
        }
        chain = sum;
        index = number;
        term = written;
        kind = known.get();
        payload = start + Records.HEADER;
        length = size;
        buffer.position(start + whole);
        at += whole;
        return true;
    }

    private boolean damaged(String what) {
        damage = what + " at byte " + at;
        return false;
    }

    /**
 * Describes the corruption that stopped the reader, or returns an empty string.
 */
    String damage() {
        return damage;
    }

    /**
 * Returns the offset of the next record.
 */
    long at() {
        return at;
    }

    /**
 * Returns the CRC of the current record.
 */
    int chain() {
        return chain;
    }

    long index() {
        return index;
    }

    long term() {
        return term;
    }

    /**
 * Returns the current record's {@link Entry#size}.
 */
    int size() {
        return length + Entry.OVERHEAD;
    }

    Entry entry() {
        byte[] content = new byte[length];
        buffer.get(payload, content);
        return new Entry(new Position(index, term), kind, content);
    }

    /**
 * Reads from the file if the buffer has fewer than {@code bytes} remaining.
 */
    private void need(int bytes) throws IOException {
        if (buffer.remaining() >= bytes) {
            return;
        }
        int left = buffer.remaining();
        ByteBuffer target =
                bytes > buffer.capacity()
                        ? ByteBuffer.allocate(bytes).put(buffer)
                        : buffer.compact();
        target.limit((int) Math.min(target.capacity(), end - at));
        file.read(target, at + left);
        buffer = target.flip();
    }
}
