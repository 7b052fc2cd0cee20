package dev.portolan.replication.generation;

import com.google.common.io.Closer;

import dev.portolan.model.resource.MessageText;
import dev.portolan.replication.linux.OpenDirectory;
import dev.portolan.replication.linux.OpenFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * One snapshot's reflinks of the large files that changed, which are unnamed files in the volume's
 * own file system. Those made during the pause are read after it. A clone is read only where it
 * differs from its file's {@linkplain KeptClones kept one}, and then takes its place. Not
 * thread-safe.
 */
final class FileClones implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileClones.class);

    /** A smaller file is read about as fast as it is cloned. */
    static final long MIN_FILE_BYTES = 1 << 20;

    /** Each clone holds a descriptor. */
    static final int MAX_CLONES = 1024;

    private final Map<EntryPath, FileDigester.Source> pending = new HashMap<>();
    private final KeptClones kept;
    private final Map<String, Path> volumes;
    private final long generation;
    private final FileDigester digester;

    /** A second reader of the previous manifest, which passes a file before the file is read. */
    private ManifestReader ahead;

    private Optional<String> mismatch = Optional.empty();

    FileClones(KeptClones kept, Map<String, Path> volumes, long generation, FileDigester digester)
            throws IOException {
        this.kept = kept;
        this.volumes = volumes;
        this.generation = generation;
        this.digester = digester;
        ahead = ManifestReader.open(Optional.empty());
    }

    /** Sets the pass whose pages the next clones are compared with. They must come in order. */
    void compareWith(ScanResult previous) throws IOException {
        ahead.close();
        ahead = previous.open();
    }

    boolean hasKept(EntryPath path) {
        return kept.find(path) != null;
    }

    /** Returns true if a file needs its scheduled full read, even if it has not changed. */
    boolean isFullReadDue(EntryPath path) {
        KeptClones.Clone clone = kept.find(path);
        return clone != null && generation >= clone.fullReadDue();
    }

    /**
     * Clones a file for {@link #complete}. Outside the pause, only a clone that can be kept is of
     * use. Returns false if the file has to be read itself, which outdates its kept clone.
     */
    boolean tryClone(OpenDirectory parent, FileDigester.Source file, boolean paused)
            throws IOException {
        EntryPath path = file.path();
        boolean wanted = paused || kept.accepts(volumeOf(path), file.sizeBytes());
        OpenFile clone =
                (wanted && pending.size() < MAX_CLONES)
                        ? parent.cloneAnonymously(file.file())
                        : null;
        if (clone != null) {
            pending.put(
                    path,
                    new FileDigester.Source(
                            path, file.metadata(), clone, file.sizeBytes(), file.sparse()));
            // The size may have changed since the status, and XFS charges a quota for shared
            // blocks.
            if (clone.sizeBytes() == file.sizeBytes()
                    && (paused || KeptClones.hasRoom(volumeOf(path)))) {
                return true;
            }
            pending.remove(path);
            clone.close();
        }
        kept.release(path);
        return false;
    }

    /** Reads the clone of a path, and writes its entries. Returns false if the path has none. */
    boolean complete(EntryPath path, ManifestReader previous, ManifestWriter manifest)
            throws IOException {
        FileDigester.Source clone = pending.get(path);
        if (clone == null) {
            return false;
        }
        var comparison = new CloneComparison(kept, clone, ahead, generation);
        if (digester.read(clone, comparison, previous, manifest) != clone.sizeBytes()) {
            throw new IOException("the reflink of " + clone.file() + " has shrunk");
        }
        if (comparison.wrongPages() > 0) {
            String message =
                    "a full read of %s found other data in %s that earlier snapshots may have skipped; check the volume's file system and disk"
                            .formatted(path, MessageText.count(comparison.wrongPages(), "page"));
            LOG.error("event=full-read-mismatch volume={} reason=\"{}\"", volumeOf(path), message);
            mismatch = Optional.of(message);
            kept.distrust();
        }
        var read =
                new KeptClones.Clone(
                        path,
                        volumeOf(path),
                        clone.file(),
                        clone.file().status(),
                        comparison.fingerprint(),
                        comparison.fullReadDue());
        pending.remove(path);
        if (!kept.keep(read)) {
            clone.file().close();
        }
        return true;
    }

    /** Returns a message if a full read has found a change in a shared extent. */
    Optional<String> mismatch() {
        return mismatch;
    }

    private Path volumeOf(EntryPath path) {
        return Objects.requireNonNull(volumes.get(path.names().getFirst()));
    }

    @Override
    public void close() throws IOException {
        try (Closer files = Closer.create()) {
            files.register(ahead::close);
            pending.values().forEach(clone -> files.register(clone.file()::close));
        }
    }
}
