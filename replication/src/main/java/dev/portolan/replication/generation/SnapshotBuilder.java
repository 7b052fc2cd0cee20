package dev.portolan.replication.generation;

import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.pages.NamespaceShares;
import dev.portolan.replication.pages.PageStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Takes one snapshot in three steps. The pre-copy stores the changed pages while the application
 * runs. The final pass, during the pause, reads or clones only the files that may have changed
 * since. After the pause, its entries are merged into those of the pre-copy. Not thread-safe.
 */
final class SnapshotBuilder implements AutoCloseable {
    private static final int MAX_PRE_COPIES = 3;

    /** A pre-copy that stores this much took long enough to be worth another. */
    private static final long REPEAT_PRE_COPY_BYTES = 64 << 20;

    /**
     * The volumes of a smaller manifest, about 500 files, are listed faster than the changes of
     * their file system are read.
     */
    private static final long MIN_JOURNALED_MANIFEST_BYTES = 48 << 10;

    /** A finished manifest, the stamps of its entries, and the {@link FileClones#mismatch}. */
    record Snapshot(GenerationManifest manifest, ChangeStamps stamps, Optional<String> mismatch) {}

    private final ManifestReader.Header draftHeader;
    private final Map<String, Path> volumes;
    private final PageStore pages;
    private final NamespaceShares.Account heap;
    private final FileDigester digester;
    private final ChangeJournal journal;
    private final BusyFiles busy = new BusyFiles();
    private final KeptClones kept;
    private final FileClones clones;

    /**
     * @param heap an account that the builder closes
     */
    SnapshotBuilder(
            GroupName group,
            GenerationId id,
            Map<String, Path> volumes,
            PageStore pages,
            KeptClones kept,
            NamespaceShares.Account heap)
            throws IOException {
        draftHeader = new ManifestReader.Header(group, id, Instant.EPOCH, false);
        this.volumes = volumes;
        this.pages = pages;
        this.heap = heap;
        this.kept = kept;
        digester = new FileDigester(pages);
        clones = new FileClones(kept, volumes, id.number().value(), digester);
        journal = new ChangeJournal(volumes.keySet(), heap);
    }

    /** Writes the manifest into a staged generation, and its pages into the store. Call it once. */
    Snapshot build(ScanResult newest, StagedGeneration staged, WritePause pause)
            throws IOException {
        boolean isCopy = pause instanceof WritePause.Copied;
        ScanResult base =
                isCopy
                        ? ScanResult.of(newest.manifestFile(), new ChangeStamps(heap))
                        : preCopy(newest, staged);
        journal.catchUp(base);
        busy.flush();
        Path patchFile = staged.createScratchFile();
        ManifestReader.Header header;
        ChangedPaths changes;
        ScanResult patch;
        try (WritePause.Paused paused = pause.begin()) {
            busy.startWriteback();
            header =
                    new ManifestReader.Header(
                            draftHeader.group(),
                            draftHeader.id(),
                            paused.since(),
                            paused.applicationConsistent());
            changes = journal.finish(base, paused.writers());
            patch = scan(base, changes, patchFile, /* paused= */ true);
        }
        journal.close();
        boolean isWhole =
                volumes.keySet().stream().map(EntryPath::root).allMatch(changes::isReplaced);
        try (var manifest = new ManifestWriter(staged.manifestFile(), heap);
                ManifestReader unchanged =
                        isWhole ? ManifestReader.open(Optional.empty()) : base.open()) {
            manifest.writeHeader(header);
            ChangeStamps stamps = merge(base, unchanged, changes, patch, manifest);
            manifest.endEntries();
            try (var files =
                    ManifestReader.open(
                            Optional.of(staged.manifestFile()), manifest.checkpoints())) {
                kept.retainFilesOf(files);
            }
            return new Snapshot(manifest.finish(header), stamps, clones.mismatch());
        }
    }

    private ScanResult preCopy(ScanResult newest, StagedGeneration staged) throws IOException {
        ScanResult base = newest;
        for (int pass = 0; pass < MAX_PRE_COPIES; pass++) {
            long addedBytes = pages.addedBytes();
            busy.close();
            if (base.manifestFile().isEmpty()
                    || Files.size(base.manifestFile().get()) >= MIN_JOURNALED_MANIFEST_BYTES) {
                journal.restart(volumes);
            }
            base =
                    scan(
                            base,
                            ChangedPaths.all(volumes.keySet()),
                            staged.createScratchFile(),
                            /* paused= */ false);
            heap.set(base.heapBytes());
            if (pages.addedBytes() - addedBytes < REPEAT_PRE_COPY_BYTES) {
                break;
            }
            // The pause must not wait for the disk to absorb the pre-copy.
            pages.sync();
        }
        return base;
    }

    private ScanResult scan(ScanResult base, ChangedPaths paths, Path file, boolean paused)
            throws IOException {
        try (ManifestReader previous = base.open();
                var manifest = new ManifestWriter(file, heap)) {
            manifest.writeHeader(draftHeader);
            clones.compareWith(base);
            ScanResult result =
                    new VolumeScanner(
                                    new VolumeScanner.Tools(digester, busy, clones, heap),
                                    previous,
                                    base.stamps(),
                                    manifest,
                                    paths,
                                    paused)
                            .scan(volumes, file);
            manifest.endEntries();
            return result;
        }
    }

    /**
     * Writes the entries of the final pass and the unchanged ones of its base, and reads the
     * clones.
     */
    private ChangeStamps merge(
            ScanResult base,
            ManifestReader unchanged,
            ChangedPaths changes,
            ScanResult patch,
            ManifestWriter manifest)
            throws IOException {
        var stamps = new ChangeStamps(heap);
        try (ManifestReader changed = patch.open();
                ManifestReader beforeClones = base.open()) {
            boolean hasUnchanged = unchanged.next();
            boolean hasChanged = changed.next();
            while (hasUnchanged || hasChanged) {
                int order =
                        !hasChanged
                                ? -1
                                : !hasUnchanged ? 1 : unchanged.path().compareTo(changed.path());
                if (order <= 0 && (order == 0 || changes.isReplaced(unchanged.path()))) {
                    hasUnchanged = skip(unchanged, changes);
                } else if (order < 0) {
                    stamps.copy(manifest.nextOrdinal(), base.stamps(), unchanged.ordinal());
                    manifest.copy(unchanged);
                    hasUnchanged = unchanged.next();
                } else {
                    stamps.copy(manifest.nextOrdinal(), patch.stamps(), changed.ordinal());
                    if (!clones.complete(changed.path(), beforeClones, manifest)) {
                        manifest.copy(changed);
                    }
                    hasChanged = changed.next();
                }
            }
        }
        return stamps;
    }

    /**
     * Moves past an entry and all that it contains, except in a directory that was only touched.
     * Returns false at the end.
     */
    private static boolean skip(ManifestReader entries, ChangedPaths changes) throws IOException {
        EntryPath path = entries.path();
        boolean keepsContent =
                entries.entry().content() instanceof ManifestEntry.Directory
                        && !changes.isReplaced(path);
        while (entries.next()) {
            if (keepsContent || !path.contains(entries.path())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        try (heap;
                digester;
                journal;
                busy) {
            clones.close();
        }
    }
}
