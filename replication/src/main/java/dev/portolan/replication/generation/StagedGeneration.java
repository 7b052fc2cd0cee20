package dev.portolan.replication.generation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * A snapshot generation under construction in a staging directory. Closing it without a commit deletes it. Not thread-safe.
 */
public final class StagedGeneration implements AutoCloseable {
    private final GenerationStore store;
    private final Path folder;
    private final Manifest manifest;
    private final Syncer syncer = new Syncer();
    private final Set<Path> durable = new HashSet<>();
    private boolean committed;

    StagedGeneration(GenerationStore store, Path folder, Manifest manifest) {
        this.store = store;
        this.folder = folder;
        this.manifest = manifest;
    }

    public Manifest manifest() {
        return manifest;
    }

    Path folder() {
        return folder;
    }

    /**
 * Returns the staging path of a file, and creates its parent directories.
 */
    public Path file(Entry.Content entry) throws IOException {
        Path file = GenerationFolders.place(folder, entry);
        Files.createDirectories(Disk.parent(file));
        return file;
    }

    /**
 * Reuses a file of a committed generation by a hard link, which is safe because such files never change.
 */
    public void link(Entry.Content entry, Path complete) throws IOException {
        Path file = file(entry);
        Files.createLink(file, complete);
        durable.add(file);
    }

    /**
 * Starts a background fsync of the data written to a file so far.
 */
    public void written(Entry.Content entry) throws IOException {
        syncer.begin(file(entry));
    }

    /**
 * Starts the final fsync of a fully written file.
 */
    public void finished(Entry.Content entry) throws IOException {
        written(entry);
        durable.add(file(entry));
    }

    /**
 * Syncs the generation, publishes it in the store, and prunes all but the newest {@link GenerationStore#KEPT}. If the store has an identical generation, that one stays.
 */
    public void commit() {
        store.commit(this);
        committed = true;
    }

    void makeDurable() throws IOException {
        Files.createDirectories(folder.resolve(GenerationFolders.CONTENT));
        Path list = folder.resolve(GenerationFolders.MANIFEST);
        Disk.replace(list, manifest.toBytes());
        durable.add(list);
        syncer.await();
        Disk.syncTree(folder, durable);
    }

    @Override
    public void close() {
        syncer.settle();
        if (!committed) {
            store.discard(folder);
        }
    }
}
