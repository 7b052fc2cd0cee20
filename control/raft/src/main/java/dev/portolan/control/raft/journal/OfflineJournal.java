package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.disk.CloseableStack;
import dev.portolan.control.raft.disk.DirectoryLock;
import dev.portolan.control.raft.disk.LocalDisk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A read-only view of a stopped node's data directory. A corrupt journal is readable up to the
 * corruption. The view holds the directory lock, so the node cannot start until it is closed. Not
 * thread-safe.
 */
public final class OfflineJournal implements AutoCloseable {
    private static final int BATCH_BYTES = 1024 * 1024;

    private final CloseableStack resources;
    private final DiskIdentity identity;
    private final List<RaftSnapshot> snapshots;
    private final SegmentScan scan;
    private final Instant lastModified;

    private OfflineJournal(
            CloseableStack resources,
            DiskIdentity identity,
            List<RaftSnapshot> snapshots,
            SegmentScan scan,
            Instant lastModified) {
        this.resources = resources;
        this.identity = identity;
        this.snapshots = snapshots;
        this.scan = scan;
        this.lastModified = lastModified;
    }

    /**
     * Locks and scans a data directory.
     *
     * @param path the root of a {@link NodeDirectory}
     * @throws IllegalStateException if it has no journal, the node is running, or the identity file
     *     is corrupt
     */
    public static OfflineJournal open(Path path) throws IOException {
        Path journal = path.resolve(NodeDirectory.JOURNAL_DIRECTORY);
        if (!Files.isDirectory(journal)) {
            throw new IllegalStateException(path + " has no journal of a control node in it");
        }
        CloseableStack resources = new CloseableStack();
        try {
            resources.add(DirectoryLock.acquire(path));
            DiskIdentity identity = DiskIdentity.read(LocalDisk.at(path));
            LocalDisk directory = LocalDisk.at(journal);
            return new OfflineJournal(
                    resources,
                    identity,
                    new RaftSnapshotStore(directory).readAll(),
                    resources.add(SegmentScan.of(directory, identity.disk())),
                    lastModified(journal));
        } catch (IOException | RuntimeException e) {
            resources.closeOnFailure(e);
            throw e;
        }
    }

    /** Returns the latest modification time of any journal file. */
    private static Instant lastModified(Path journal) throws IOException {
        Instant newest = Instant.EPOCH;
        try (Stream<Path> files = Files.list(journal)) {
            for (Path file : files.toList()) {
                Instant modified = Files.getLastModifiedTime(file).toInstant();
                newest = modified.isAfter(newest) ? modified : newest;
            }
        }
        return newest;
    }

    /** Returns the name of the node's control cluster. */
    public String cluster() {
        return identity.cluster();
    }

    /** Returns the time of the node's last write. */
    public Instant lastModified() {
        return lastModified;
    }

    /** Returns the intact snapshots, newest first. */
    public List<RaftSnapshot> snapshots() {
        return snapshots;
    }

    /** Describes where and why the journal is corrupt, or returns empty if it ends cleanly. */
    public Optional<String> corruption() {
        return scan.isTorn() ? Optional.of(scan.describeEnd()) : Optional.empty();
    }

    /**
     * Passes each entry after {@code from} to the consumer, in order. Passes none if the journal
     * conflicts with {@code from}, which means that an installed snapshot has superseded it.
     *
     * @throws IOException if there is a gap between {@code from} and the first entry
     */
    public void forEachEntryAfter(LogPosition from, Consumer<LogEntry> consumer)
            throws IOException {
        if (scan.segments().isEmpty() || from.index() >= scan.last().index()) {
            return;
        }
        long base = scan.segments().getFirst().base().index();
        if (from.index() < base) {
            throw new IOException(
                    "the journal begins with entry %d, and no snapshot covers the earlier entries"
                            .formatted(base + 1));
        }
        if (scan.terms().termAt(from.index()) != from.term()) {
            return;
        }
        long next = from.index() + 1;
        while (next <= scan.last().index()) {
            for (LogEntry entry : segmentContaining(next).read(next, BATCH_BYTES)) {
                consumer.accept(entry);
                next = entry.index() + 1;
            }
        }
    }

    private JournalSegmentFile segmentContaining(long index) {
        return scan.segments().reversed().stream()
                .filter(file -> file.base().index() < index)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
