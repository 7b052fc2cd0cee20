package dev.portolan.control.journal;

import dev.portolan.control.disk.ConfirmedRecord;
import dev.portolan.control.disk.Disk;
import dev.portolan.control.disk.DiskFailure;
import dev.portolan.control.disk.FatalHandler;
import dev.portolan.control.disk.LostLog;
import dev.portolan.control.disk.Opened;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Log;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Snapshot;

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
 * A node's write-ahead log: Raft entries in segment files, plus snapshots. An entry is durable only after {@link #force}; until then a power loss may discard it and all later entries. A disk error stops the process.
 * 
 * <p>Confined to one thread, except for {@link #save} and {@link #forced}.
 */
public final class Journal implements Log, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final String CONFIRMED = "confirmed";
    private static final String COMMITTED = "committed";

    private final Sizes sizes;
    private final DiskFailure failure;
    private final ConfirmedRecord confirmed;
    private final ConfirmedRecord committed;
    private final Snapshots snapshots;
    private final JournalFiles files;
    private final Tail tail;
    private final AtomicLong forced = new AtomicLong();
    private Terms terms;
    private @Nullable Snapshot snapshot;

    private Journal(
            Sizes sizes,
            DiskFailure failure,
            ConfirmedRecord confirmed,
            ConfirmedRecord committed,
            Snapshots snapshots,
            JournalFiles files,
            Terms terms) {
        this.sizes = sizes;
        this.failure = failure;
        this.confirmed = confirmed;
        this.committed = committed;
        this.snapshots = snapshots;
        this.files = files;
        this.terms = terms;
        this.tail = new Tail(sizes.tail(), files.last().index() + 1);
    }

    /**
 * Opens or creates the journal. Validates the existing files before modifying them, and truncates a torn tail if it was never acknowledged.
 * @param id the node's disk ID
 * @param background runs slow file operations, in submission order
 * @throws IllegalStateException if acknowledged data is corrupt or missing
 */
    static Journal open(Disk disk, long id, Sizes sizes, Executor background, FatalHandler fatal)
            throws IOException {
        Opened opened = new Opened();
        try {
            Survey found = opened.add(Survey.of(disk, id));
            Snapshots snapshots = new Snapshots(disk);
            Optional<Snapshot> newest = snapshots.newest();
            ConfirmedRecord record = opened.add(record(disk, found, newest.isPresent(), fatal));
            Position covered = newest.map(Snapshot::last).orElse(Position.START);
            long confirmed = record.confirmed();
            boolean goesOn = found.goesOnFrom(covered, confirmed);
            if (found.isTorn()) {
                LOG.warn("journal=cut confirmed={} cause=\"{}\"", confirmed, found.end());
            }
            JournalFiles files =
                    JournalFiles.of(disk, id, sizes.file(), background, found, confirmed);
            Journal journal =
                    new Journal(
                            sizes,
                            new DiskFailure(disk, fatal),
                            record,
                            opened.add(ConfirmedRecord.hint(disk, COMMITTED, fatal)),
                            snapshots,
                            files,
                            found.terms());
            if (!goesOn) {
                journal.goOnBehind(covered);
            }
            journal.snapshot = newest.orElse(null);
            journal.force();
            return journal;
        } catch (IOException | RuntimeException e) {
            opened.closeAfter(e);
            throw e;
        }
    }

    private static ConfirmedRecord record(
            Disk disk, Survey found, boolean hasSnapshot, FatalHandler fatal) throws IOException {
        if (hasSnapshot && !disk.names().contains(CONFIRMED)) {
            throw LostLog.because(disk.describe(CONFIRMED) + " is missing although a snapshot exists");
        }
        return ConfirmedRecord.open(disk, CONFIRMED, found.last().index(), found.end(), fatal);
    }

    @Override
    public Position base() {
        return files.base();
    }

    @Override
    public long committed() {
        return committed.confirmed();
    }

    /**
 * Stores the commit index as a hint for the next start.
 */
    public void committed(long index) {
        committed.raise(index);
    }

    @Override
    public Position last() {
        return files.last();
    }

    @Override
    public long term(long index) {
        return terms.at(index);
    }

    @Override
    public List<Entry> read(long from, int bytes) {
        if (tail.has(from)) {
            return tail.read(from, bytes);
        }
        if (from <= base().index() || from > last().index()) {
            throw new IllegalArgumentException(
                    "there is no entry " + from + " between " + base() + " and " + last());
        }
        try {
            return files.read(from, bytes);
        } catch (IOException e) {
            throw failure.stop("the journal cannot be read", e);
        }
    }

    @Override
    public void append(List<Entry> entries) {
        try {
            files.append(entries);
        } catch (IOException e) {
            throw failure.stop("the journal cannot be written", e);
        }
        for (Entry entry : entries) {
            terms.add(entry.index(), entry.term());
            tail.add(entry);
        }
    }

    /**
 * Blocks until all appended entries are durable.
 * @return false if there was nothing to sync
 */
    public boolean force() {
        failure.check();
        try {
            if (!files.force()) {
                return false;
            }
        } catch (IOException e) {
            throw failure.stop("the journal cannot be synced to disk", e);
        }
        forced.incrementAndGet();
        confirmed.raise(last().index());
        return true;
    }

    /**
 * Returns the number of syncs since the journal was opened. Thread-safe.
 */
    public long forced() {
        return forced.get();
    }

    @Override
    public void cut(long index) {
        if (index >= last().index()) {
            return;
        }
        confirmed.lower(index);
        try {
            files.cut(new Position(index, term(index)));
        } catch (IOException e) {
            throw failure.stop("the journal cannot be truncated", e);
        }
        terms.cut(index);
        tail.cut(index);
    }

    @Override
    public Optional<Snapshot> snapshot() {
        return Optional.ofNullable(snapshot);
    }

    /**
 * Writes a snapshot and blocks until it is durable. Follow it with {@link #use}. Thread-safe.
 * @throws UncheckedIOException if the thread is interrupted, which leaves the journal unchanged
 */
    public void save(Snapshot taken) {
        try {
            snapshots.save(taken);
        } catch (ClosedByInterruptException e) {
            throw new UncheckedIOException("interrupted while writing " + taken, e);
        } catch (IOException e) {
            throw failure.stop(taken + " cannot be written", e);
        }
    }

    /**
 * Makes a snapshot written by {@link #save} the current one, and discards the entries that the previous snapshot covers. The previous snapshot thus remains a fallback if the new one is corrupt.
 */
    public void use(Snapshot saved) {
        Snapshot before = snapshot;
        if (before != null && saved.last().index() <= before.last().index()) {
            return;
        }
        snapshot = saved;
        if (before != null) {
            files.drop(before.last().index(), sizes.kept(), failure);
            terms.forget(base().index());
        }
    }

    @Override
    public void restart(Snapshot installed) {
        confirmed.lower(0);
        save(installed);
        try {
            goOnBehind(installed.last());
        } catch (IOException e) {
            throw failure.stop("the journal cannot be reset to the installed snapshot", e);
        }
        snapshot = installed;
    }

    /**
 * Discards all entries and continues after {@code base}. A crash midway leaves some old entries, which is safe because the durable index is lowered first.
 */
    private void goOnBehind(Position base) throws IOException {
        confirmed.lower(0);
        files.restart(base);
        terms = new Terms(base);
        tail.restart(base.index());
        confirmed.raise(base.index());
    }

    /**
 * Returns the file with the last acknowledged index, which the owner must sync periodically.
 */
    ConfirmedRecord confirmed() {
        return confirmed;
    }

    /**
 * Closes the journal without syncing it, so unsynced entries may be lost.
 */
    @Override
    public void close() throws IOException {
        try (confirmed;
                committed) {
            files.close();
        }
    }
}
