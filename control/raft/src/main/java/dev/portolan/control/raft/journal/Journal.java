package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.LogStorage;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.disk.CloseableStack;
import dev.portolan.control.raft.disk.Disk;
import dev.portolan.control.raft.disk.DiskFailureHandler;
import dev.portolan.control.raft.disk.DurableIndexFile;
import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.raft.disk.LogCorruption;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node's write-ahead log: Raft entries in segment files, plus snapshots. An entry is durable only
 * after {@link #sync}; until then a power loss may discard it and all later entries. A disk error
 * stops the process.
 *
 * <p>A separate file holds the durable index, the last synced entry. At startup it distinguishes a
 * harmless torn tail from the loss of acknowledged entries, so it is lowered before every
 * truncation.
 *
 * <p>Confined to one thread, except for {@link #saveSnapshot} and {@link #syncCount}.
 */
public final class Journal implements LogStorage, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final String DURABLE_INDEX_FILE = "confirmed";
    private static final String COMMIT_INDEX_FILE = "committed";

    private final JournalSizes sizes;
    private final DiskFailureHandler failureHandler;
    private final DurableIndexFile durableIndex;
    private final DurableIndexFile commitIndex;
    private final RaftSnapshotStore snapshots;
    private final JournalSegments segments;
    private final LogEntryCache cache;
    private final AtomicLong syncCount = new AtomicLong();
    private TermIndex terms;
    private @Nullable RaftSnapshot snapshot;

    private Journal(
            JournalSizes sizes,
            DiskFailureHandler failureHandler,
            DurableIndexFile durableIndex,
            DurableIndexFile commitIndex,
            RaftSnapshotStore snapshots,
            JournalSegments segments,
            TermIndex terms) {
        this.sizes = sizes;
        this.failureHandler = failureHandler;
        this.durableIndex = durableIndex;
        this.commitIndex = commitIndex;
        this.snapshots = snapshots;
        this.segments = segments;
        this.terms = terms;
        this.cache = new LogEntryCache(sizes.cacheBytes(), segments.last().index() + 1);
    }

    /**
     * Opens or creates the journal. Validates the existing files before modifying them, and
     * truncates a torn tail if it was never acknowledged.
     *
     * @param diskId the node's disk ID
     * @param background runs slow file operations, in submission order
     * @throws IllegalStateException if acknowledged data is corrupt or missing
     */
    static Journal open(
            Disk disk,
            long diskId,
            JournalSizes sizes,
            Executor background,
            FatalHandler fatalHandler)
            throws IOException {
        CloseableStack resources = new CloseableStack();
        try {
            SegmentScan scan = resources.add(SegmentScan.of(disk, diskId));
            RaftSnapshotStore snapshots = new RaftSnapshotStore(disk);
            Optional<RaftSnapshot> newest = snapshots.newest();
            DurableIndexFile indexFile =
                    resources.add(openDurableIndex(disk, scan, newest.isPresent(), fatalHandler));
            LogPosition snapshotPosition =
                    newest.map(RaftSnapshot::lastIncluded).orElse(LogPosition.START);
            long durableIndex = indexFile.index();
            boolean continuesSnapshot = scan.continuesFrom(snapshotPosition, durableIndex);
            if (scan.isTorn()) {
                LOG.warn(
                        "journal=truncated durable_index={} cause=\"{}\"",
                        durableIndex,
                        scan.describeEnd());
            }
            JournalSegments segments =
                    JournalSegments.recover(
                            disk, diskId, sizes.segmentBytes(), background, scan, durableIndex);
            Journal journal =
                    new Journal(
                            sizes,
                            new DiskFailureHandler(disk, fatalHandler),
                            indexFile,
                            resources.add(
                                    DurableIndexFile.openLenient(
                                            disk, COMMIT_INDEX_FILE, fatalHandler)),
                            snapshots,
                            segments,
                            scan.terms());
            if (!continuesSnapshot) {
                journal.resetTo(snapshotPosition);
            }
            journal.snapshot = newest.orElse(null);
            journal.sync();
            return journal;
        } catch (IOException | RuntimeException e) {
            resources.closeOnFailure(e);
            throw e;
        }
    }

    private static DurableIndexFile openDurableIndex(
            Disk disk, SegmentScan scan, boolean hasSnapshot, FatalHandler fatalHandler)
            throws IOException {
        if (hasSnapshot && !disk.listFiles().contains(DURABLE_INDEX_FILE)) {
            throw LogCorruption.exception(
                    disk.describe(DURABLE_INDEX_FILE) + " is missing although a snapshot exists");
        }
        return DurableIndexFile.open(
                disk, DURABLE_INDEX_FILE, scan.last().index(), scan.describeEnd(), fatalHandler);
    }

    @Override
    public LogPosition base() {
        return segments.base();
    }

    @Override
    public long commitIndex() {
        return commitIndex.index();
    }

    /** Stores the commit index as a hint for the next start. */
    public void saveCommitIndex(long index) {
        commitIndex.advanceTo(index);
    }

    @Override
    public LogPosition last() {
        return segments.last();
    }

    @Override
    public long term(long index) {
        return terms.termAt(index);
    }

    @Override
    public List<LogEntry> read(long from, int maxBytes) {
        if (cache.contains(from)) {
            return cache.read(from, maxBytes);
        }
        if (from <= base().index() || from > last().index()) {
            throw new IllegalArgumentException(
                    "there is no entry " + from + " between " + base() + " and " + last());
        }
        try {
            return segments.read(from, maxBytes);
        } catch (IOException e) {
            throw failureHandler.stop("the journal cannot be read", e);
        }
    }

    @Override
    public void append(List<LogEntry> entries) {
        try {
            segments.append(entries);
        } catch (IOException e) {
            throw failureHandler.stop("the journal cannot be written", e);
        }
        for (LogEntry entry : entries) {
            terms.add(entry.index(), entry.term());
            cache.add(entry);
        }
    }

    /**
     * Blocks until all appended entries are durable.
     *
     * @return false if there was nothing to sync
     */
    public boolean sync() {
        failureHandler.checkNotFailed();
        try {
            if (!segments.sync()) {
                return false;
            }
        } catch (IOException e) {
            throw failureHandler.stop("the journal cannot be synced to disk", e);
        }
        syncCount.incrementAndGet();
        durableIndex.advanceTo(last().index());
        return true;
    }

    /** Returns the number of syncs since the journal was opened. Thread-safe. */
    public long syncCount() {
        return syncCount.get();
    }

    @Override
    public void truncateAfter(long index) {
        if (index >= last().index()) {
            return;
        }
        durableIndex.rewindTo(index);
        try {
            segments.truncateAfter(new LogPosition(index, term(index)));
        } catch (IOException e) {
            throw failureHandler.stop("the journal cannot be truncated", e);
        }
        terms.truncateAfter(index);
        cache.truncateAfter(index);
    }

    @Override
    public Optional<RaftSnapshot> snapshot() {
        return Optional.ofNullable(snapshot);
    }

    /**
     * Writes a snapshot and blocks until it is durable. Follow it with {@link #compact}.
     * Thread-safe.
     *
     * @throws UncheckedIOException if the thread is interrupted, which leaves the journal unchanged
     */
    public void saveSnapshot(RaftSnapshot newSnapshot) {
        try {
            snapshots.save(newSnapshot);
        } catch (ClosedByInterruptException e) {
            throw new UncheckedIOException("interrupted while writing " + newSnapshot, e);
        } catch (IOException e) {
            throw failureHandler.stop(newSnapshot + " cannot be written", e);
        }
    }

    /**
     * Makes a snapshot written by {@link #saveSnapshot} the current one, and discards the entries
     * that the previous snapshot covers. The previous snapshot thus remains a fallback if the new
     * one is corrupt.
     */
    public void compact(RaftSnapshot saved) {
        RaftSnapshot previous = snapshot;
        if (previous != null && saved.lastIncluded().index() <= previous.lastIncluded().index()) {
            return;
        }
        snapshot = saved;
        if (previous != null) {
            segments.compact(
                    previous.lastIncluded().index(), sizes.retainedBytes(), failureHandler);
            terms.discardBefore(base().index());
        }
    }

    @Override
    public void installSnapshot(RaftSnapshot installed) {
        durableIndex.rewindTo(0);
        saveSnapshot(installed);
        try {
            resetTo(installed.lastIncluded());
        } catch (IOException e) {
            throw failureHandler.stop("the journal cannot be reset to the installed snapshot", e);
        }
        snapshot = installed;
    }

    /**
     * Discards all entries and continues after {@code base}. A crash midway leaves some old
     * entries, which is safe because the durable index is lowered first.
     */
    private void resetTo(LogPosition base) throws IOException {
        durableIndex.rewindTo(0);
        segments.resetTo(base);
        terms = new TermIndex(base);
        cache.resetTo(base.index());
        durableIndex.advanceTo(base.index());
    }

    /**
     * Returns the file with the last acknowledged index, which the owner must sync periodically.
     */
    DurableIndexFile durableIndex() {
        return durableIndex;
    }

    /** Closes the journal without syncing it, so unsynced entries may be lost. */
    @Override
    public void close() throws IOException {
        try (durableIndex;
                commitIndex) {
            segments.close();
        }
    }
}
