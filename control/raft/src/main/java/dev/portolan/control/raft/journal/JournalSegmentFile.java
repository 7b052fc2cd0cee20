package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.disk.DiskFile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One segment of the journal: a {@link JournalSegmentHeader}, consecutive records, then zeros. Not
 * thread-safe.
 */
final class JournalSegmentFile implements AutoCloseable {
    private static final int CHUNK_BYTES = 256 * 1024;

    private final String name;
    private final DiskFile file;
    private final long sizeBytes;
    private final LogPosition base;
    private final int headerCrc;
    private final SparseOffsetIndex sparseIndex = new SparseOffsetIndex();
    private long endOffset;
    private boolean wasSynced;

    /**
     * Wraps an open segment file.
     *
     * @param sizeBytes the preallocated file size
     * @param base the entry before the segment's first entry
     * @param headerCrc the CRC that seeds the first record's CRC
     */
    JournalSegmentFile(
            String name, DiskFile file, long sizeBytes, LogPosition base, int headerCrc) {
        this.name = name;
        this.file = file;
        this.sizeBytes = sizeBytes;
        this.base = base;
        this.headerCrc = headerCrc;
    }

    /**
     * Scans and indexes the segment's records.
     *
     * @param terms receives the term of each entry
     * @return the reader, positioned after the last valid record
     */
    JournalRecordReader load(TermIndex terms) throws IOException {
        endOffset = JournalSegmentHeader.BYTES;
        JournalRecordReader reader =
                new JournalRecordReader(file, endOffset, sizeBytes, headerCrc, base);
        for (int previousCrc = headerCrc; reader.next(); previousCrc = reader.lastCrc()) {
            sparseIndex.offer(reader.index(), endOffset, previousCrc);
            terms.add(reader.index(), reader.term());
            endOffset = reader.offset();
        }
        return reader;
    }

    String name() {
        return name;
    }

    LogPosition base() {
        return base;
    }

    /** Returns the offset of the next write. */
    long endOffset() {
        return endOffset;
    }

    boolean hasSpaceFor(int bytes) {
        return bytes <= sizeBytes - endOffset;
    }

    /** Indexes a record that will start {@code bufferedBytes} after the current end. */
    void indexRecord(long index, int bufferedBytes, int previousCrc) {
        sparseIndex.offer(index, endOffset + bufferedBytes, previousCrc);
    }

    void write(ByteBuffer bytes) throws IOException {
        int count = bytes.remaining();
        file.write(bytes, endOffset);
        endOffset += count;
    }

    void sync() throws IOException {
        file.sync();
        wasSynced = true;
    }

    /**
     * Returns true if the segment has been synced at least once. Only then may it become the
     * journal's first segment.
     */
    boolean wasSynced() {
        return wasSynced;
    }

    /**
     * Reads like {@link dev.portolan.control.raft.LogStorage#read}, but stops at the end of this
     * segment.
     */
    List<LogEntry> read(long from, int maxBytes) throws IOException {
        JournalRecordReader reader = seek(from);
        List<LogEntry> entries = new ArrayList<>();
        long totalBytes = 0;
        while (reader.next()) {
            totalBytes += reader.entrySizeBytes();
            if (!entries.isEmpty() && totalBytes > maxBytes) {
                return entries;
            }
            entries.add(reader.entry());
        }
        if (entries.isEmpty() || !reader.corruption().isEmpty()) {
            throw missingEntry(reader);
        }
        return entries;
    }

    /**
     * Removes all entries after {@code index}.
     *
     * @param index at least the index of {@link #base}
     * @return the CRC that seeds the next record's CRC
     */
    int truncateAfter(long index) throws IOException {
        JournalRecordReader reader = seek(index + 1);
        // Zero the removed records so that they cannot reappear after a restart.
        ZeroPadding.write(file::write, reader.offset(), endOffset);
        endOffset = reader.offset();
        sparseIndex.truncateAfter(index);
        return reader.lastCrc();
    }

    /**
     * Rewrites the records after {@code index} and zeroes the rest of the file. After a failed
     * fsync, the page cache may show data that never reached the disk.
     */
    void rewriteAfter(long index) throws IOException {
        long from = index <= base.index() ? 0 : seek(index + 1).offset();
        ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
        for (long offset = from; offset < sizeBytes; offset += CHUNK_BYTES) {
            long to = Math.min(offset + CHUNK_BYTES, sizeBytes);
            long dataEnd = Math.clamp(endOffset, offset, to);
            file.read(chunk.clear().limit((int) (to - offset)), offset);
            if (!ZeroPadding.isAllZero(chunk.position((int) (dataEnd - offset)))) {
                ZeroPadding.write(file::write, dataEnd, to);
            }
            if (dataEnd > offset) {
                file.write(chunk.flip(), offset);
            }
        }
    }

    /**
     * Returns a reader positioned just before the entry at {@code index}, which may be one past the
     * last.
     */
    private JournalRecordReader seek(long index) throws IOException {
        int slot = sparseIndex.floorSlot(index);
        JournalRecordReader reader =
                slot < 0
                        ? new JournalRecordReader(
                                file, JournalSegmentHeader.BYTES, endOffset, headerCrc, base)
                        : new JournalRecordReader(
                                file,
                                sparseIndex.offset(slot),
                                endOffset,
                                sparseIndex.previousCrc(slot),
                                new LogPosition(sparseIndex.index(slot) - 1, 0));
        while (reader.index() + 1 < index) {
            if (!reader.next()) {
                throw missingEntry(reader);
            }
        }
        return reader;
    }

    private IOException missingEntry(JournalRecordReader reader) {
        return new IOException(
                "%s has %s where entry %d was expected"
                        .formatted(
                                name,
                                reader.corruption().isEmpty() ? "nothing" : reader.corruption(),
                                reader.index() + 1));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
