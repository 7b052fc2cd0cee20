package dev.portolan.control.journal;

import dev.portolan.control.disk.DiskFile;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Position;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One segment of the journal: a {@link FileHeader}, consecutive records, then zeros. Not thread-safe.
 */
final class JournalFile implements AutoCloseable {
    private static final int PIECE = 256 * 1024;

    private final String name;
    private final DiskFile file;
    private final long size;
    private final Position base;
    private final int begin;
    private final Marks marks = new Marks();
    private long end;
    private boolean isOnDisk;

    /**
 * Wraps an open segment file.
 * @param size the preallocated file size
 * @param base the entry before the segment's first entry
 * @param begin the CRC that seeds the first record's CRC
 */
    JournalFile(String name, DiskFile file, long size, Position base, int begin) {
        this.name = name;
        this.file = file;
        this.size = size;
        this.base = base;
        this.begin = begin;
    }

    /**
 * Scans and indexes the segment's records.
 * @param terms receives the term of each entry
 * @return the reader, positioned after the last valid record
 */
    RecordReader load(Terms terms) throws IOException {
        end = FileHeader.BYTES;
        RecordReader reader = new RecordReader(file, end, size, begin, base);
        for (int chain = begin; reader.next(); chain = reader.chain()) {
            marks.pass(reader.index(), end, chain);
            terms.add(reader.index(), reader.term());
            end = reader.at();
        }
        return reader;
    }

    String name() {
        return name;
    }

    Position base() {
        return base;
    }

    /**
 * Returns the offset of the next write.
 */
    long end() {
        return end;
    }

    boolean hasRoom(int bytes) {
        return bytes <= size - end;
    }

    /**
 * Indexes a record that will start {@code bufferedBytes} after the current end.
 */
    void pass(long index, int behind, int chain) {
        marks.pass(index, end + behind, chain);
    }

    void write(ByteBuffer bytes) throws IOException {
        int count = bytes.remaining();
        file.write(bytes, end);
        end += count;
    }

    void force() throws IOException {
        file.force();
        isOnDisk = true;
    }

    /**
 * Returns true if the segment has been synced at least once. Only then may it become the journal's first segment.
 */
    boolean isOnDisk() {
        return isOnDisk;
    }

    /**
 * Reads like {@link dev.portolan.control.raft.Log#read}, but stops at the end of this segment.
 */
    List<Entry> read(long from, int bytes) throws IOException {
        RecordReader reader = before(from);
        List<Entry> entries = new ArrayList<>();
        long sum = 0;
        while (reader.next()) {
            sum += reader.size();
            if (!entries.isEmpty() && sum > bytes) {
                return entries;
            }
            entries.add(reader.entry());
        }
        if (entries.isEmpty() || !reader.damage().isEmpty()) {
            throw lost(reader);
        }
        return entries;
    }

    /**
 * Removes all entries after {@code index}.
 * @param index at least the index of {@link #base}
 * @return the CRC that seeds the next record's CRC
 */
    int cut(long index) throws IOException {
        RecordReader reader = before(index + 1);
        // Zero the removed records so that they cannot reappear after a restart.
        Zeros.write(file::write, reader.at(), end);
        end = reader.at();
        marks.cut(index);
        return reader.chain();
    }

    /**
 * Rewrites the records after {@code index} and zeroes the rest of the file. After a failed fsync, the page cache may show data that never reached the disk.
 */
    void renew(long index) throws IOException {
        long from = index <= base.index() ? 0 : before(index + 1).at();
        ByteBuffer piece = ByteBuffer.allocateDirect(PIECE);
        for (long at = from; at < size; at += PIECE) {
            long to = Math.min(at + PIECE, size);
            long used = Math.clamp(end, at, to);
            file.read(piece.clear().limit((int) (to - at)), at);
            if (!Zeros.fill(piece.position((int) (used - at)))) {
                Zeros.write(file::write, used, to);
            }
            if (used > at) {
                file.write(piece.flip(), at);
            }
        }
    }

    /**
 * Returns a reader positioned just before the entry at {@code index}, which may be one past the last.
 */
    private RecordReader before(long index) throws IOException {
        int mark = marks.before(index);
        RecordReader reader =
                mark < 0
                        ? new RecordReader(file, FileHeader.BYTES, end, begin, base)
                        : new RecordReader(
                                file,
                                marks.place(mark),
                                end,
                                marks.chain(mark),
                                new Position(marks.index(mark) - 1, 0));
        while (reader.index() + 1 < index) {
            if (!reader.next()) {
                throw lost(reader);
            }
        }
        return reader;
    }

    private IOException lost(RecordReader reader) {
        return new IOException(
                "%s has %s where entry %d was expected"
                        .formatted(
                                name,
                                reader.damage().isEmpty() ? "nothing" : reader.damage(),
                                reader.index() + 1));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
