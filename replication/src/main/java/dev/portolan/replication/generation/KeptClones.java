package dev.portolan.replication.generation;

import com.google.common.hash.HashCode;

import dev.portolan.replication.linux.FileStatus;
import dev.portolan.replication.linux.OpenFile;
import dev.portolan.replication.pages.NamespaceShares;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The reflinks from which the last snapshots read their large files, kept open for the next one.
 * They have no name, so no tenant can reach them, and they end with the process.
 *
 * <p>A kept clone holds the blocks that its file has overwritten since, and keeps its mount busy.
 * It therefore exists only in a volume that {@link #allowIn} has named. Thread-safe: a clone may be
 * released during a snapshot, which then reads the rest of the file.
 */
final class KeptClones {
    private static final Logger LOG = LoggerFactory.getLogger(KeptClones.class);

    /** A smaller file, such as a segment of a write-ahead log, is not worth copy-on-write. */
    private static final long MIN_FILE_BYTES = 32 << 20;

    /** A kept clone fragments its file further, and the pause grows with the number of extents. */
    private static final int MAX_EXTENTS = 100_000;

    /** A fifth of a volume stays free, which is more than the kubelet's eviction thresholds. */
    private static final int FREE_SPACE_DIVISOR = 5;

    /** Covers the writes between two calls of {@link #allowIn} in a small volume. */
    private static final long MIN_FREE_BYTES = 512 << 20;

    /**
     * A clone that has been read.
     *
     * @param fingerprint a hash of the page digests that it was read as
     * @param fullReadDue the number of the generation from which on no page may be skipped
     */
    record Clone(
            EntryPath path,
            Path volume,
            OpenFile file,
            FileStatus status,
            HashCode fingerprint,
            long fullReadDue) {}

    private final NamespaceShares.Account heap;

    // All guarded by this.
    private final SequencedMap<EntryPath, Clone> oldestFirst = new LinkedHashMap<>();
    private Set<Path> allowed = Set.of();
    private boolean distrusted;

    KeptClones(NamespaceShares.Account heap) {
        this.heap = heap;
    }

    /** Allows clones in those of the volumes that have room, and releases all others. */
    void allowIn(Collection<Path> volumes) {
        Set<Path> roomy = volumes.stream().filter(KeptClones::hasRoom).collect(Collectors.toSet());
        synchronized (this) {
            allowed = roomy;
            List.copyOf(oldestFirst.values()).stream()
                    .filter(clone -> !roomy.contains(clone.volume()))
                    .forEach(clone -> release(clone.path()));
        }
    }

    /** Asks the directory, whose project quota then counts. An error gives no free space. */
    static boolean hasRoom(Path volume) {
        return volume.toFile().getUsableSpace()
                >= Math.max(MIN_FREE_BYTES, volume.toFile().getTotalSpace() / FREE_SPACE_DIVISOR);
    }

    synchronized boolean accepts(Path volume, long sizeBytes) {
        return !distrusted && sizeBytes >= MIN_FILE_BYTES && allowed.contains(volume);
    }

    synchronized @Nullable Clone find(EntryPath path) {
        return oldestFirst.get(path);
    }

    /** Returns a clone's {@link OpenFile#sharedBlocks}, or none if it has been released. */
    synchronized long[] sharedBlocks(Clone clone, long start, int bytes) {
        return clone.equals(find(clone.path()))
                ? clone.file().sharedBlocks(start, bytes)
                : new long[0];
    }

    /** Replaces the clone of a path. If it returns true, it has taken ownership of the file. */
    synchronized boolean keep(Clone clone) {
        release(clone.path());
        if (!accepts(clone.volume(), clone.status().sizeBytes())
                || clone.file().extentCount() > MAX_EXTENTS) {
            return false;
        }
        if (oldestFirst.size() == FileClones.MAX_CLONES) {
            release(oldestFirst.firstEntry().getKey());
        }
        oldestFirst.put(clone.path(), clone);
        heap.set(oldestFirst.keySet().stream().mapToLong(EntryPath::heapBytes).sum());
        return true;
    }

    synchronized void release(EntryPath path) {
        Clone clone = oldestFirst.remove(path);
        if (clone != null) {
            heap.release(path.heapBytes());
            try {
                clone.file().close();
            } catch (IOException e) {
                LOG.warn("event=reflink-release-failed reason=\"{}\"", e.getMessage());
            }
        }
    }

    /** Releases the clones of the files that a manifest no longer has. */
    synchronized void retainFilesOf(ManifestReader manifest) throws IOException {
        for (EntryPath path : oldestFirst.keySet().stream().sorted().toList()) {
            if (manifest.pagesAt(path).sizeBytes() < MIN_FILE_BYTES) {
                release(path);
            }
        }
    }

    synchronized void releaseAll() {
        List.copyOf(oldestFirst.keySet()).forEach(this::release);
    }

    /** Releases all clones, and keeps none from now on. */
    synchronized void distrust() {
        distrusted = true;
        releaseAll();
    }
}
