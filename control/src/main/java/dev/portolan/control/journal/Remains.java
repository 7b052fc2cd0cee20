package dev.portolan.control.journal;

import dev.portolan.control.disk.DirectoryLock;
import dev.portolan.control.disk.Folder;
import dev.portolan.control.disk.Opened;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A read-only view of a stopped node's data directory. A corrupt journal is readable up to the corruption. The view holds the directory lock, so the node cannot start until it is closed. Not thread-safe.
 */
public final class Remains implements AutoCloseable {
    private static final int BATCH = 1024 * 1024;

    private final Opened opened;
    private final Identity identity;
    private final List<Snapshot> snapshots;
    private final Survey survey;
    private final Instant written;

    private Remains(
            Opened opened,
            Identity identity,
            List<Snapshot> snapshots,
            Survey survey,
            Instant written) {
        this.opened = opened;
        this.identity = identity;
        this.snapshots = snapshots;
        this.survey = survey;
        this.written = written;
    }

    /**
 * Locks and scans a data directory.
 * @param path the root of a {@link NodeDirectory}
 * @throws IllegalStateException if it has no journal, the node is running, or the identity file is corrupt
 */
    public static Remains open(Path path) throws IOException {
        Path journal = path.resolve(NodeDirectory.JOURNAL);
        if (!Files.isDirectory(journal)) {
            throw new IllegalStateException(path + " has no journal of a control node in it");
        }
        Opened opened = new Opened();
        try {
            opened.add(DirectoryLock.of(path));
            Identity identity = Identity.read(Folder.at(path));
            Folder folder = Folder.at(journal);
            return new Remains(
                    opened,
                    identity,
                    new Snapshots(folder).all(),
                    opened.add(Survey.of(folder, identity.disk())),
                    written(journal));
        } catch (IOException | RuntimeException e) {
            opened.closeAfter(e);
            throw e;
        }
    }

    /**
 * Returns the latest modification time of any journal file.
 */
    private static Instant written(Path journal) throws IOException {
        Instant newest = Instant.EPOCH;
        try (Stream<Path> files = Files.list(journal)) {
            for (Path file : files.toList()) {
                Instant changed = Files.getLastModifiedTime(file).toInstant();
                newest = changed.isAfter(newest) ? changed : newest;
            }
        }
        return newest;
    }

    /**
 * Returns the name of the node's control cluster.
 */
    public String cluster() {
        return identity.cluster();
    }

    /**
 * Returns the time of the node's last write.
 */
    public Instant written() {
        return written;
    }

    /**
 * Returns the intact snapshots, newest first.
 */
    public List<Snapshot> snapshots() {
        return snapshots;
    }

    /**
 * Describes where and why the journal is corrupt, or returns empty if it ends cleanly.
 */
    public Optional<String> damage() {
        return survey.isTorn() ? Optional.of(survey.end()) : Optional.empty();
    }

    /**
 * Passes each entry after {@code from} to the consumer, in order. Passes none if the journal conflicts with {@code from}, which means that an installed snapshot has superseded it.
 * @throws IOException if there is a gap between {@code from} and the first entry
 */
    public void readBehind(Position from, Consumer<Entry> taker) throws IOException {
        if (survey.files().isEmpty() || from.index() >= survey.last().index()) {
            return;
        }
        long base = survey.files().getFirst().base().index();
        if (from.index() < base) {
            throw new IOException(
                    "the journal begins with entry %d, and no snapshot covers the earlier entries"
                            .formatted(base + 1));
        }
        if (survey.terms().at(from.index()) != from.term()) {
            return;
        }
        long next = from.index() + 1;
        while (next <= survey.last().index()) {
            for (Entry entry : fileOf(next).read(next, BATCH)) {
                taker.accept(entry);
                next = entry.index() + 1;
            }
        }
    }

    private JournalFile fileOf(long index) {
        return survey.files().reversed().stream()
                .filter(file -> file.base().index() < index)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() throws IOException {
        opened.close();
    }
}
