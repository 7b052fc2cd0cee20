package dev.portolan.replication.generation;

import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.pages.PageStore;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot generation under construction: a manifest in a staging file, and pages that no
 * committed generation refers to yet. Closing it without a commit discards it. Not thread-safe.
 */
public final class StagedGeneration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StagedGeneration.class);

    private final Path root;
    private final GenerationCatalog catalog;
    private final PageStore pages;
    private final StoreMaintenance maintenance;
    private final List<Path> files = new ArrayList<>();
    private final Path manifestFile;
    private final long lossCountAtStart;
    private final long addedBytesAtStart;
    private @Nullable GenerationManifest manifest;
    private boolean incoming;
    private boolean manifestSynced;
    private boolean committed;
    private boolean closed;

    StagedGeneration(
            Path root, GenerationCatalog catalog, PageStore pages, StoreMaintenance maintenance)
            throws IOException {
        this.root = root;
        this.catalog = catalog;
        this.pages = pages;
        this.maintenance = maintenance;
        manifestFile = createScratchFile();
        maintenance.beginStaging();
        lossCountAtStart = pages.lossCount();
        addedBytesAtStart = pages.addedBytes();
    }

    /** Returns the summary. For an incoming generation, call {@link #readManifest} first. */
    public GenerationManifest manifest() {
        if (manifest == null) {
            throw new IllegalStateException("the manifest is not complete yet");
        }
        return manifest;
    }

    /** Returns the file into which the receiver writes the manifest. */
    public Path manifestFile() {
        return manifestFile;
    }

    /** Validates a manifest that a peer has sent. Its pages then survive a broken transfer. */
    public GenerationManifest readManifest() throws IOException {
        manifest = ManifestReader.summarize(manifestFile);
        incoming = true;
        return manifest;
    }

    void setManifest(GenerationManifest written) {
        manifest = written;
    }

    long lossCountAtStart() {
        return lossCountAtStart;
    }

    /** Creates an empty file that {@link #close} deletes. */
    Path createScratchFile() throws IOException {
        files.add(Files.createTempFile(root, GenerationCatalog.STAGING_PREFIX, ""));
        return files.getLast();
    }

    /** Does the slow part of {@link #commit} in advance, for a caller that commits under a lock. */
    public void sync() {
        try {
            pages.sync();
            if (!manifestSynced) {
                DurableFileOps.sync(manifestFile);
                manifestSynced = true;
            }
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot sync generation " + manifest().id() + " of " + manifest().group(), e);
        }
    }

    /**
     * Syncs the generation, publishes it in the store, and prunes the generations that the store no
     * longer retains. It replaces a generation with the same id.
     */
    public void commit() {
        GenerationManifest finished = manifest();
        try {
            sync();
            if (pages.lossCount() != lossCountAtStart) {
                maintenance.checkComplete(manifestFile);
            }
            catalog.publish(manifestFile, finished);
            committed = true;
            maintenance.quarantineIncomplete();
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot commit generation " + finished.id() + " of " + finished.group(), e);
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        maintenance.endStaging(
                (incoming && !committed) ? Optional.of(manifestFile) : Optional.empty(),
                !committed,
                pages.addedBytes() != addedBytesAtStart);
        for (Path file : files) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                LOG.warn("event=staging-cleanup-failed file={} reason=\"{}\"", file, e.toString());
            }
        }
    }
}
