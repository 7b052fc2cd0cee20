package dev.portolan.replication.generation;

import com.google.common.io.Closer;

import dev.portolan.replication.linux.OpenDirectory;
import dev.portolan.replication.linux.OpenFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Reflinks of the large files that changed, which are made during a snapshot's pause and read after
 * it. They are unnamed files in the volume's own file system. Not thread-safe.
 */
final class FileClones implements AutoCloseable {
    /** A smaller file is read about as fast as it is cloned. */
    static final long MIN_FILE_BYTES = 1 << 20;

    /** Each clone holds a descriptor. */
    static final int MAX_CLONES = 1024;

    private final Map<EntryPath, FileDigester.Source> pending = new HashMap<>();
    private final Closer files = Closer.create();

    /** Returns a clone that this object closes, or null if the file has to be read now. */
    @Nullable OpenFile tryClone(OpenDirectory parent, OpenFile file) throws IOException {
        OpenFile clone = pending.size() < MAX_CLONES ? parent.cloneAnonymously(file) : null;
        if (clone != null) {
            files.register(clone::close);
        }
        return clone;
    }

    /** Keeps a clone, whose manifest entry still lacks its pages. */
    void defer(FileDigester.Source clone) {
        pending.put(clone.path(), clone);
    }

    /** Reads the clone of a path, and writes its entries. Returns false if the path has none. */
    boolean complete(
            EntryPath path, FileDigester digester, ManifestReader previous, ManifestWriter manifest)
            throws IOException {
        FileDigester.Source clone = pending.remove(path);
        if (clone == null) {
            return false;
        }
        try (OpenFile file = clone.file()) {
            if (digester.read(clone, previous, manifest) != clone.sizeBytes()) {
                throw new IOException(file + " shrank while its writers were paused");
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
