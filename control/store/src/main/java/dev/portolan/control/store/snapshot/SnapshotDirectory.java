package dev.portolan.control.store.snapshot;

import dev.portolan.control.raft.disk.Disk;
import dev.portolan.control.raft.disk.DiskFile;
import dev.portolan.control.raft.disk.IncrementalSyncWriter;
import dev.portolan.control.raft.disk.LocalDisk;
import dev.portolan.control.store.log.LogIndex;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The snapshot files in a node's data directory, keyed by their last included log index.
 *
 * <p>Writes are atomic and survive power failures: a temporary file is written, synced and renamed,
 * and then the directory is synced. Thread-safe.
 */
public final class SnapshotDirectory implements SnapshotSource {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);
    private static final String PREFIX = "state-";
    private static final String SUFFIX = ".snapshot";
    private static final String TEMP_SUFFIX = ".unfinished";

    private final Disk disk;
    private final int chunkBytes;
    // guarded by this
    private final TreeSet<LogIndex> completeIndexes = new TreeSet<>();

    /** A callback that writes the content of a snapshot. */
    public interface ContentWriter {
        void writeTo(OutputStream target) throws IOException;
    }

    SnapshotDirectory(Disk disk, int chunkBytes) {
        this(disk, chunkBytes, true);
    }

    private SnapshotDirectory(Disk disk, int chunkBytes, boolean removesIncomplete) {
        this.disk = disk;
        this.chunkBytes = chunkBytes;
        try {
            for (String name : disk.listFiles()) {
                if (!name.endsWith(TEMP_SUFFIX)) {
                    indexOf(name).ifPresent(completeIndexes::add);
                } else if (removesIncomplete) {
                    LOG.info("snapshot={} removed=true cause=\"incomplete file\"", name);
                    disk.delete(name);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(disk.describe("") + " cannot be read", e);
        }
    }

    /**
     * Opens a directory, creating it if necessary, and deletes temporary files left by a crash.
     *
     * @throws UncheckedIOException if the directory cannot be used
     */
    public static SnapshotDirectory open(Path directory) {
        return open(directory, true);
    }

    /** Like {@link #open(Path)}, but deletes nothing. */
    public static SnapshotDirectory inspect(Path directory) {
        return open(directory, false);
    }

    private static SnapshotDirectory open(Path directory, boolean removesIncomplete) {
        try {
            return new SnapshotDirectory(
                    LocalDisk.at(directory), SnapshotFormat.CHUNK_BYTES, removesIncomplete);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open the snapshot directory " + directory, e);
        }
    }

    /** Returns the indexes of the complete snapshots in ascending order. */
    public synchronized List<LogIndex> indexes() {
        return List.copyOf(completeIndexes);
    }

    /**
     * Writes a snapshot durably. Does nothing if one exists at this index, because the content
     * would be identical.
     *
     * @throws SnapshotException if the write fails
     */
    public void write(LogIndex index, ContentWriter content) {
        if (contains(index)) {
            return;
        }
        String tempName = PREFIX + index.value() + TEMP_SUFFIX;
        try {
            try (DiskFile file = disk.create(tempName)) {
                IncrementalSyncWriter output = new IncrementalSyncWriter(file);
                SnapshotOutputStream writer =
                        new SnapshotOutputStream(
                                buffer -> output.write(buffer, file.size()), index, chunkBytes);
                content.writeTo(writer);
                writer.finish();
                file.sync();
            }
            disk.rename(tempName, fileName(index));
            disk.syncDirectory();
        } catch (IOException | UncheckedIOException e) {
            SnapshotException failure =
                    new SnapshotException(
                            disk.describe(tempName)
                                    + " cannot be written ("
                                    + e.getMessage()
                                    + "): free up space or move the data directory to another disk",
                            e);
            deleteTempFile(tempName, failure);
            throw failure;
        } catch (RuntimeException e) {
            deleteTempFile(tempName, e);
            throw e;
        }
        synchronized (this) {
            completeIndexes.add(index);
        }
    }

    /**
     * Decodes a snapshot with {@code reader}, which must consume all content.
     *
     * @throws SnapshotException if the snapshot is missing, damaged or in an unsupported format
     */
    public <T> T read(LogIndex index, Function<InputStream, T> reader) {
        return withReader(
                index,
                file -> {
                    try (InputStream content = file.content()) {
                        T value = reader.apply(content);
                        // Reaching the end of the stream verifies the digest.
                        if (content.read() >= 0) {
                            throw errorContextOf(index)
                                    .damaged("has trailing data after the state");
                        }
                        return value;
                    }
                });
    }

    @Override
    public Optional<SnapshotManifest> newestManifest(LogIndex minIndex) {
        LogIndex newest;
        synchronized (this) {
            newest = completeIndexes.isEmpty() ? null : completeIndexes.last();
        }
        return newest == null || newest.compareTo(minIndex) < 0
                ? Optional.empty()
                : Optional.of(withReader(newest, SnapshotFileReader::manifest));
    }

    @Override
    public byte[] readChunk(LogIndex index, int number) {
        return withReader(index, file -> file.readChunk(number));
    }

    /** Deletes the snapshots older than the one at {@code index}, which must exist. */
    public void removeBefore(LogIndex index) {
        if (!contains(index)) {
            throw new IllegalStateException(
                    "cannot delete older snapshots: there is no snapshot at index "
                            + index.value());
        }
        List<LogIndex> obsolete;
        synchronized (this) {
            obsolete = new ArrayList<>(completeIndexes.headSet(index));
            completeIndexes.headSet(index).clear();
        }
        try {
            for (LogIndex obsoleteIndex : obsolete) {
                disk.delete(fileName(obsoleteIndex));
            }
            disk.syncDirectory();
        } catch (IOException e) {
            throw new SnapshotException("cannot delete old snapshots in " + disk.describe(""), e);
        }
    }

    synchronized boolean contains(LogIndex index) {
        return completeIndexes.contains(index);
    }

    private void deleteTempFile(String name, RuntimeException cause) {
        try {
            if (disk.listFiles().contains(name)) {
                disk.delete(name);
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private interface ReaderAction<T> {
        T run(SnapshotFileReader file) throws IOException;
    }

    private <T> T withReader(LogIndex index, ReaderAction<T> action) {
        if (!contains(index)) {
            throw new SnapshotException(
                    "there is no snapshot at index " + index.value() + " on this node");
        }
        SnapshotErrorContext errorContext = errorContextOf(index);
        try (DiskFile diskFile = disk.open(fileName(index))) {
            SnapshotFileReader file = SnapshotFileReader.open(diskFile, errorContext);
            if (!file.manifest().index().equals(index)) {
                throw errorContext.damaged(
                        "does not match its name: the header has index "
                                + file.manifest().index().value());
            }
            return action.run(file);
        } catch (IOException e) {
            throw new SnapshotException(errorContext + " cannot be read: " + e.getMessage(), e);
        }
    }

    private SnapshotErrorContext errorContextOf(LogIndex index) {
        return SnapshotErrorContext.forNodeFile(disk.describe(fileName(index)));
    }

    private static String fileName(LogIndex index) {
        return PREFIX + index.value() + SUFFIX;
    }

    private static Optional<LogIndex> indexOf(String name) {
        if (!name.startsWith(PREFIX) || !name.endsWith(SUFFIX)) {
            return Optional.empty();
        }
        String number = name.substring(PREFIX.length(), name.length() - SUFFIX.length());
        return number.matches("[0-9]{1,18}")
                ? Optional.of(new LogIndex(Long.parseLong(number)))
                : Optional.empty();
    }
}
