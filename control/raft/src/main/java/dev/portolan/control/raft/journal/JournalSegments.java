package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.disk.Disk;
import dev.portolan.control.raft.disk.DiskFailureHandler;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The sequence of segment files that make up a journal, linked by one CRC chain. Unusable after an
 * exception. Not thread-safe.
 */
final class JournalSegments implements AutoCloseable {
    private static final int BUFFER_BYTES = 1024 * 1024;

    /** The first segment is small, because a new node must wait for its preallocation. */
    private static final int FIRST_SEGMENT_BYTES = 1024 * 1024;

    private final Disk disk;
    private final long diskId;
    private final int segmentBytes;
    private final Executor background;
    private final JournalRecordCodec codec = new JournalRecordCodec();

    /** Oldest first. Appends go to the last segment. */
    private final List<JournalSegmentFile> segments = new ArrayList<>();

    private ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private PreallocatedSegment spare;
    private long lastFileNumber;
    private LogPosition last;
    private int lastCrc;

    /** The list position of the first segment that may have unsynced writes. */
    private int firstUnsynced;

    private boolean isSynced;

    private JournalSegments(
            Disk disk, long diskId, int segmentBytes, Executor background, SegmentScan scan) {
        this.disk = disk;
        this.diskId = diskId;
        this.segmentBytes = segmentBytes;
        this.background = background;
        this.segments.addAll(scan.segments());
        this.last = scan.last();
        this.lastCrc = scan.lastCrc();
        this.lastFileNumber = scan.lastFileNumber();
        this.spare = preallocate();
    }

    /**
     * Prepares a scanned journal for appending, and erases everything after its last valid record.
     *
     * @param diskId the node's disk ID
     * @param segmentBytes the size of a new segment
     * @param background creates and deletes files, in submission order
     * @param durableIndex the last index known to be durable
     */
    static JournalSegments recover(
            Disk disk,
            long diskId,
            int segmentBytes,
            Executor background,
            SegmentScan scan,
            long durableIndex)
            throws IOException {
        for (String name : scan.trailingFiles().reversed()) {
            disk.delete(name);
        }
        disk.syncDirectory();
        JournalSegments recovered =
                new JournalSegments(disk, diskId, segmentBytes, background, scan);
        for (int segment = recovered.segments.size() - 1; segment >= 0; segment--) {
            recovered.segments.get(segment).rewriteAfter(durableIndex);
            if (recovered.segments.get(segment).base().index() < durableIndex) {
                break;
            }
        }
        return recovered;
    }

    LogPosition base() {
        return segments.getFirst().base();
    }

    LogPosition last() {
        return last;
    }

    /** Appends entries, with a single write if they fit in the buffer and the current segment. */
    void append(List<LogEntry> entries) throws IOException {
        for (LogEntry entry : entries) {
            if (entry.index() != last.index() + 1) {
                throw new IllegalArgumentException(entry + " cannot follow " + last);
            }
            int bytes = JournalRecordCodec.encodedSize(entry);
            if (!segments.getLast().hasSpaceFor(buffer.position() + bytes)) {
                flushBuffer();
                rollOver();
            }
            if (buffer.remaining() < bytes) {
                flushBuffer();
                if (buffer.remaining() < bytes) {
                    buffer = ByteBuffer.allocateDirect(bytes);
                }
            }
            segments.getLast().indexRecord(entry.index(), buffer.position(), lastCrc);
            lastCrc = codec.write(buffer, entry, lastCrc);
            last = entry.position();
        }
        flushBuffer();
    }

    /** Starts a new segment. */
    private void rollOver() throws IOException {
        lastCrc = new JournalSegmentHeader(diskId, last, lastCrc).write(buffer, codec);
        segments.add(
                new JournalSegmentFile(
                        spare.name(), spare.take(), spare.sizeBytes(), last, lastCrc));
        spare = preallocate();
    }

    private PreallocatedSegment preallocate() {
        lastFileNumber++;
        return new PreallocatedSegment(
                disk,
                lastFileNumber + SegmentScan.SUFFIX,
                segments.isEmpty() ? Math.min(FIRST_SEGMENT_BYTES, segmentBytes) : segmentBytes,
                background);
    }

    private void flushBuffer() throws IOException {
        if (buffer.position() > 0) {
            isSynced = false;
            segments.getLast().write(buffer.flip());
            buffer.clear();
        }
    }

    /**
     * Syncs all modified segments.
     *
     * @return false if there was nothing to sync
     */
    boolean sync() throws IOException {
        if (isSynced) {
            return false;
        }
        for (int segment = firstUnsynced; segment < segments.size(); segment++) {
            segments.get(segment).sync();
        }
        firstUnsynced = segments.size() - 1;
        isSynced = true;
        return true;
    }

    /** See {@link dev.portolan.control.raft.LogStorage#read}. */
    List<LogEntry> read(long from, int maxBytes) throws IOException {
        int segment = segments.size() - 1;
        while (segments.get(segment).base().index() >= from) {
            segment--;
        }
        return segments.get(segment).read(from, maxBytes);
    }

    /** Removes all entries after {@code end}. */
    void truncateAfter(LogPosition end) throws IOException {
        int previousCount = segments.size();
        while (segments.getLast().base().index() > end.index()) {
            removeLast();
        }
        if (segments.size() < previousCount) {
            disk.syncDirectory();
        }
        isSynced = false;
        firstUnsynced = Math.min(firstUnsynced, segments.size() - 1);
        lastCrc = segments.getLast().truncateAfter(end.index());
        last = end;
    }

    /** Deletes all segments and durably starts an empty one that follows {@code base}. */
    void resetTo(LogPosition base) throws IOException {
        while (!segments.isEmpty()) {
            removeLast();
        }
        disk.syncDirectory();
        firstUnsynced = 0;
        last = base;
        lastCrc = 0;
        rollOver();
        flushBuffer();
        sync();
    }

    /** Deletes the newest segment. Deleting from the end means that a crash leaves no gap. */
    private void removeLast() throws IOException {
        JournalSegmentFile segment = segments.removeLast();
        segment.close();
        disk.delete(segment.name());
    }

    /**
     * Deletes whole segments in the background, oldest first.
     *
     * @param snapshotIndex the last index that may be discarded
     * @param retainedBytes the minimum amount of log to keep
     */
    void compact(long snapshotIndex, long retainedBytes, DiskFailureHandler failureHandler) {
        long remainingBytes = segments.stream().mapToLong(JournalSegmentFile::endOffset).sum();
        while (segments.size() > 1
                && segments.get(1).base().index() <= snapshotIndex
                && segments.get(1).wasSynced()) {
            remainingBytes -= segments.getFirst().endOffset();
            if (remainingBytes < retainedBytes) {
                return;
            }
            JournalSegmentFile segment = segments.removeFirst();
            firstUnsynced = Math.max(0, firstUnsynced - 1);
            background.execute(() -> remove(segment, failureHandler));
        }
    }

    /**
     * Deletes a segment and syncs the directory before the next deletion, so that a crash leaves no
     * gap.
     */
    private void remove(JournalSegmentFile segment, DiskFailureHandler failureHandler) {
        try {
            segment.close();
            disk.delete(segment.name());
            disk.syncDirectory();
        } catch (IOException e) {
            throw failureHandler.stop(disk.describe(segment.name()) + " cannot be removed", e);
        }
    }

    @Override
    public void close() throws IOException {
        for (JournalSegmentFile segment : segments) {
            segment.close();
        }
        spare.close();
    }
}
