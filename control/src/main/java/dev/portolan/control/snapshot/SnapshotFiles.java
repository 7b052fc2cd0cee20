package dev.portolan.control.snapshot;

import dev.portolan.control.disk.Disk;
import dev.portolan.control.disk.DiskFile;
import dev.portolan.control.disk.Folder;
import dev.portolan.control.disk.Trickle;
import dev.portolan.control.log.LogIndex;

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
 * <p>Writes are atomic and survive power failures: a temporary file is written, synced and renamed, and then the directory is synced. Thread-safe.
 */
public final class SnapshotFiles implements SnapshotSource {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    private static final String PREFIX = "state-";
    private static final String COMPLETE = ".snapshot";
    private static final String UNFINISHED = ".unfinished";

    private final Disk disk;
    private final int chunkBytes;
    // guarded by this
    private final TreeSet<LogIndex> complete = new TreeSet<>();

    /**
 * A callback that writes the content of a snapshot.
 */
    public interface Content {
        void writeTo(OutputStream target) throws IOException;
    }

    SnapshotFiles(Disk disk, int chunkBytes) {
        this.disk = disk;
        this.chunkBytes = chunkBytes;
        try {
            for (String name : disk.names()) {
                if (name.endsWith(UNFINISHED)) {
                    LOG.info("snapshot={} removed=true cause=\"incomplete file\"", name);
                    disk.delete(name);
                } else {
                    indexOf(name).ifPresent(complete::add);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(disk.describe("") + " cannot be read", e);
        }
    }

    /**
 * Opens a directory, creating it if necessary, and deletes temporary files left by a crash.
 * @throws UncheckedIOException if the directory cannot be used
 */
    public static SnapshotFiles in(Path folder) {
        try {
            return new SnapshotFiles(Folder.at(folder), SnapshotFormat.CHUNK_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open the snapshot directory " + folder, e);
        }
    }

    /**
 * Returns the indexes of the complete snapshots in ascending order.
 */
    public synchronized List<LogIndex> indexes() {
        return List.copyOf(complete);
    }

    /**
 * Writes a snapshot durably. Does nothing if one exists at this index, because the content would be identical.
 * @throws SnapshotException if the write fails
 */
    public void write(LogIndex index, Content content) {
        if (has(index)) {
            return;
        }
        String unfinished = PREFIX + index.value() + UNFINISHED;
        try {
            try (DiskFile file = disk.create(unfinished)) {
                Trickle trickle = new Trickle(file);
                ChunkWriter writer =
                        new ChunkWriter(
                                part -> trickle.write(part, file.size()), index, chunkBytes);
                content.writeTo(writer);
                writer.finish();
                file.force();
            }
            disk.rename(unfinished, name(index));
            disk.forceNames();
        } catch (IOException | UncheckedIOException e) {
            SnapshotException failure =
                    new SnapshotException(
                            disk.describe(unfinished) + " cannot be written (" + e.getMessage() + "): free up space or move the data directory to another disk",
                            e);
            removeUnfinished(unfinished, failure);
            throw failure;
        } catch (RuntimeException e) {
            removeUnfinished(unfinished, e);
            throw e;
        }
        synchronized (this) {
            complete.add(index);
        }
    }

    /**
 * Decodes a snapshot with {@code reader}, which must consume all content.
 * @throws SnapshotException if the snapshot is missing, damaged or in an unsupported format
 */
    public <T> T read(LogIndex index, Function<InputStream, T> reader) {
        return with(
                index,
                file -> {
                    try (InputStream content = file.content()) {
                        T value = reader.apply(content);
                        // Reaching the end of the stream verifies the digest.
                        if (content.read() >= 0) {
                            throw origin(index).damaged("has trailing data after the state");
                        }
                        return value;
                    }
                });
    }

    /**
 * Verifies all checksums of a snapshot and returns its manifest.
 */
    public SnapshotManifest verify(LogIndex index) {
        return with(
                index,
                file -> {
                    file.content().transferTo(OutputStream.nullOutputStream());
                    return file.manifest();
                });
    }

    @Override
    public Optional<SnapshotManifest> newest(LogIndex atLeast) {
        LogIndex newest;
        synchronized (this) {
            newest = complete.isEmpty() ? null : complete.last();
        }
        return newest == null || newest.compareTo(atLeast) < 0
                ? Optional.empty()
                : Optional.of(with(newest, SnapshotFile::manifest));
    }

    @Override
    public byte[] chunk(LogIndex index, int number) {
        return with(index, file -> file.chunk(number));
    }

    /**
 * Deletes the snapshots older than the one at {@code index}, which must exist.
 */
    public void removeBefore(LogIndex index) {
        if (!has(index)) {
            throw new IllegalStateException(
                    "cannot delete older snapshots: there is no snapshot at index " + index.value());
        }
        List<LogIndex> old;
        synchronized (this) {
            old = new ArrayList<>(complete.headSet(index));
            complete.headSet(index).clear();
        }
        try {
            for (LogIndex one : old) {
                disk.delete(name(one));
            }
            disk.forceNames();
        } catch (IOException e) {
            throw new SnapshotException(
                    "cannot delete old snapshots in " + disk.describe(""), e);
        }
    }

    synchronized boolean has(LogIndex index) {
        return complete.contains(index);
    }

    private void removeUnfinished(String name, RuntimeException cause) {
        try {
            if (disk.names().contains(name)) {
                disk.delete(name);
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private interface Action<T> {
        T run(SnapshotFile file) throws IOException;
    }

    private <T> T with(LogIndex index, Action<T> action) {
        if (!has(index)) {
            throw new SnapshotException("there is no snapshot at index " + index.value() + " on this node");
        }
        Origin where = origin(index);
        try (DiskFile opened = disk.open(name(index))) {
            SnapshotFile file = SnapshotFile.of(opened, where);
            if (!file.manifest().index().equals(index)) {
                throw where.damaged("does not match its name: the header has index " + file.manifest().index().value());
            }
            return action.run(file);
        } catch (IOException e) {
            throw new SnapshotException(where + " cannot be read: " + e.getMessage(), e);
        }
    }

    private Origin origin(LogIndex index) {
        return Origin.ofNode(disk.describe(name(index)));
    }

    private static String name(LogIndex index) {
        return PREFIX + index.value() + COMPLETE;
    }

    private static Optional<LogIndex> indexOf(String name) {
        if (!name.startsWith(PREFIX) || !name.endsWith(COMPLETE)) {
            return Optional.empty();
        }
        String number = name.substring(PREFIX.length(), name.length() - COMPLETE.length());
        return number.matches("[0-9]{1,18}")
                ? Optional.of(new LogIndex(Long.parseLong(number)))
                : Optional.empty();
    }
}
