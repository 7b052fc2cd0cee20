package dev.portolan.replication.generation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * A snapshot generation under construction in a staging directory. Closing it without a commit
 * deletes it. Not thread-safe.
 */
public final class StagedGeneration implements AutoCloseable {
    private final GenerationStore store;
    private final Path directory;
    private final GenerationManifest manifest;
    private final ParallelFsync syncer = new ParallelFsync();
    private final Set<Path> syncedFiles = new HashSet<>();
    private boolean committed;

    StagedGeneration(GenerationStore store, Path directory, GenerationManifest manifest) {
        this.store = store;
        this.directory = directory;
        this.manifest = manifest;
    }

    public GenerationManifest manifest() {
        return manifest;
    }

    Path directory() {
        return directory;
    }

    /** Returns the staging path of a file, and creates its parent directories. */
    public Path file(ManifestEntry.RegularFile entry) throws IOException {
        Path file = GenerationLayout.contentPath(directory, entry);
        Files.createDirectories(DurableFileOps.parent(file));
        return file;
    }

    /**
     * Reuses a file of a committed generation by a hard link, which is safe because such files
     * never change.
     */
    public void hardLink(ManifestEntry.RegularFile entry, Path existing) throws IOException {
        Path file = file(entry);
        Files.createLink(file, existing);
        syncedFiles.add(file);
    }

    /** Starts a background fsync of the data written to a file so far. */
    public void startSync(ManifestEntry.RegularFile entry) throws IOException {
        syncer.submit(file(entry));
    }

    /** Starts the final fsync of a fully written file. */
    public void finishFile(ManifestEntry.RegularFile entry) throws IOException {
        startSync(entry);
        syncedFiles.add(file(entry));
    }

    /**
     * Syncs the generation, publishes it in the store, and prunes all but the newest {@link
     * GenerationStore#RETAINED_GENERATIONS}. If the store has an identical generation, that one
     * stays.
     */
    public void commit() {
        store.commit(this);
        committed = true;
    }

    void makeDurable() throws IOException {
        Files.createDirectories(directory.resolve(GenerationLayout.CONTENT));
        Path manifestFile = directory.resolve(GenerationLayout.MANIFEST);
        DurableFileOps.replaceAtomically(manifestFile, manifest.toBytes());
        syncedFiles.add(manifestFile);
        syncer.await();
        DurableFileOps.syncTree(directory, syncedFiles);
    }

    @Override
    public void close() {
        syncer.awaitIdle();
        if (!committed) {
            store.discard(directory);
        }
    }
}
