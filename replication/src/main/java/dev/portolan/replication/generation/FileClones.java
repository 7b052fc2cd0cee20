package dev.portolan.replication.generation;

import com.google.common.io.Closer;

import dev.portolan.replication.linux.OpenDirectory;
import dev.portolan.replication.linux.OpenFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reflinks of the large files that changed, which are made during a snapshot's pause and read after
 * it. They are unnamed files in the volume's own file system. Not thread-safe.
 */
final class FileClones implements AutoCloseable {
    /** A smaller file is read about as fast as it is cloned. */
    static final long MIN_FILE_BYTES = 1 << 20;

    /** Each clone holds a descriptor. */
    static final int MAX_CLONES = 1024;

    /** A clone whose manifest entry, at the position {@code ordinal}, still lacks its pages. */
    record Pending(
            OpenFile file, long sizeBytes, boolean sparse, int ordinal, PageDigests previous) {}

    private final List<Pending> pending = new ArrayList<>();
    private final Closer files = Closer.create();

    /** Returns a clone that this object closes, or null if the file has to be read now. */
    @Nullable OpenFile tryClone(OpenDirectory parent, OpenFile file) throws IOException {
        OpenFile clone = pending.size() < MAX_CLONES ? parent.cloneAnonymously(file) : null;
        if (clone != null) {
            files.register(clone::close);
        }
        return clone;
    }

    void defer(Pending clone) {
        pending.add(clone);
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    /** Copies the entries of a draft into a manifest, and reads the clones to complete theirs. */
    void complete(FileDigester digester, ManifestReader draft, ManifestWriter manifest)
            throws IOException {
        for (Pending each : pending) {
            while (draft.next() && draft.ordinal() < each.ordinal()) {
                manifest.copy(draft);
            }
            try (OpenFile file = each.file()) {
                PageDigests pages =
                        digester.read(file, each.sizeBytes(), each.sparse(), each.previous());
                if (pages.sizeBytes() != each.sizeBytes()) {
                    throw new IOException(file + " shrank while its writers were paused");
                }
                manifest.write(
                        new ManifestEntry(
                                draft.path(),
                                draft.entry().metadata(),
                                new ManifestEntry.Data(pages, each.sparse())));
            }
        }
        while (draft.next()) {
            manifest.copy(draft);
        }
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
