package dev.portolan.replication.generation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.Retention;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.pages.NamespaceShares;
import dev.portolan.replication.pages.PageReader;
import dev.portolan.replication.pages.PageStore;
import dev.portolan.replication.pages.StoreBudget;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The on-disk store of one volume group's numbered snapshots (generations) on one member.
 * Generation 41, taken under the fencing token (epoch) 5, is the file {@code e5-g41.manifest}. It
 * refers to pages in {@code packs/}, which all generations share. No file of a tenant exists in the
 * store under its own name, owner or mode.
 *
 * <p>The pages are synced before the manifest is renamed into place, so a power loss never leaves a
 * partial generation. Generations are immutable.
 *
 * <p>A volume is a directory or a block device. Its path is trusted, and everything below it is
 * hostile. Thread-safe. The methods that read or write volumes keep their thread busy, so call them
 * on a platform thread. Throws {@link ReplicationException} on I/O errors.
 */
public final class GenerationStore {
    /** Each file is read in full once in this many snapshots, whatever its stamp or extents say. */
    static final int FULL_READ_PERIOD = 1000;

    /** The free space that a transfer leaves for manifests and for the agent's ledger. */
    private static final long RESERVED_BYTES = 16 << 20;

    /** The stamps of the last snapshot, which are valid until a stored page is lost. */
    private record LastSnapshot(SnapshotBuilder.Snapshot snapshot, long lossCount) {}

    private final GroupName group;
    private final Path root;
    private final GenerationCatalog catalog;
    private final PageStore pages;
    private final StoreBudget budget;
    private final NamespaceShares.Account stampsHeap;
    private final NamespaceShares.Account divergencesDisk;
    private final DivergenceDirectories divergences;
    private final StoreMaintenance maintenance;
    private final KeptClones keptClones;
    private final AtomicReference<Optional<LastSnapshot>> lastSnapshot =
            new AtomicReference<>(Optional.empty());

    private volatile Optional<String> mismatch = Optional.empty();

    private volatile boolean skipOwners;

    private volatile boolean loaded;

    /**
     * Creates the directory of a store, in constant time. Only the settings may be used until
     * {@link #load} has returned.
     */
    public GenerationStore(GroupName group, Path root, StoreBudget budget) {
        Path packs = root.resolve("packs");
        try {
            DurableFileOps.createDirectories(packs);
            Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx------"));
        } catch (IOException e) {
            throw new ReplicationException("cannot open the generations in " + root, e);
        }
        this.group = group;
        this.root = root;
        this.budget = budget;
        stampsHeap = budget.heap().open(group.namespace());
        keptClones = new KeptClones(openHeapAccount());
        pages = new PageStore(packs, budget, group.namespace());
        catalog = new GenerationCatalog(group, root, budget.disk().open(group.namespace()));
        maintenance = new StoreMaintenance(catalog, pages);
        divergencesDisk = budget.disk().open(group.namespace());
        divergences = new DivergenceDirectories(root, divergencesDisk);
    }

    /** Opens a store that has the heap and the disk to itself. */
    public static GenerationStore open(GroupName group, Path root) {
        return open(group, root, StoreBudget.of(root));
    }

    /** Creates and loads the store in {@code root}. */
    public static GenerationStore open(GroupName group, Path root, StoreBudget budget) {
        var store = new GenerationStore(group, root, budget);
        store.load();
        return store;
    }

    /**
     * Cleans up after a crash, and reads all manifests and the packs' tables, unless that has been
     * done.
     */
    public synchronized void load() {
        try {
            if (!loaded) {
                pages.load();
                catalog.recover();
                maintenance.quarantineIncomplete();
                loaded = true;
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot open the generations in " + root, e);
        }
    }

    public boolean isLoaded() {
        return loaded;
    }

    public GroupName group() {
        return group;
    }

    /**
     * Sets the generations to retain, which are all of them until this is called. It is not
     * persisted.
     */
    public void retain(Retention retention) {
        catalog.retain(retention);
    }

    /**
     * Keeps snapshots that are dated after a moving horizon from making older ones expire. Their
     * dates are from the primary's clock, which may have jumped.
     */
    public void distrustTimesAfter(InstantSource horizon) {
        catalog.distrustTimesAfter(horizon);
    }

    /**
     * Sets whether later restores leave the owners of files to the storage. It is not persisted.
     */
    public void skipOwners(boolean skip) {
        skipOwners = skip;
    }

    /**
     * Lets snapshots keep reflinks in these volumes, with which the next ones skip the unchanged
     * parts of large files. Releases those in other volumes, and in volumes with little free space.
     * A reflink keeps its mount busy, so call this several times a second, also during a snapshot.
     */
    public void keepReflinksIn(Collection<Path> volumes) {
        keptClones.allowIn(volumes);
    }

    /**
     * Returns a message if the last snapshot found a change that reflinks did not show. The next
     * snapshot then reads every file, and this store keeps no reflinks any more.
     */
    public Optional<String> fullReadMismatch() {
        return mismatch;
    }

    /** Keeps every generation, as while older ones are arriving, or stops doing so. */
    public void suspendPruning(boolean suspended) {
        catalog.suspendPruning(suspended);
    }

    /**
     * Exempts the newest generation at or below this number from retention. It is not persisted.
     */
    public void spare(Generation number) {
        catalog.spare(number);
    }

    /** Returns the complete generations, newest first. */
    public List<GenerationManifest> all() {
        return catalog.all();
    }

    /**
     * Returns the generations that are kept because a later one lacks most of their data, newest
     * first.
     */
    public List<GenerationManifest> beforeLosses() {
        return catalog.losses().stream().map(DataLoss::lastGood).toList();
    }

    /** Returns the newest complete generation. */
    public Optional<GenerationManifest> newest() {
        return catalog.newestThat(_ -> true);
    }

    /**
     * Returns the generation with this number; if there are several, the one with the highest
     * epoch.
     */
    public Optional<GenerationManifest> find(Generation number) {
        return catalog.newestThat(manifest -> manifest.id().number().equals(number));
    }

    /** Protects the newest generation from pruning while it is read. */
    public Optional<Pin> pinNewest() {
        return catalog.pin(_ -> true).map(Pin::new);
    }

    /** Protects the generation with this manifest digest from pruning while it is read. */
    public Optional<Pin> pin(String digest) {
        return catalog.pin(manifest -> manifest.digest().equals(digest)).map(Pin::new);
    }

    /** A handle that protects a generation from pruning until it is closed. */
    public final class Pin implements AutoCloseable {
        private final GenerationManifest manifest;

        private Pin(GenerationManifest manifest) {
            this.manifest = manifest;
        }

        public GenerationManifest manifest() {
            return manifest;
        }

        @Override
        public void close() {
            catalog.unpin(manifest.id());
        }
    }

    /**
     * Retains the last generation that a peer acknowledged, until it acknowledges another or the
     * epoch changes, so that the next transfer can send only the differences from it.
     */
    public void keepAsTransferBase(ClusterName peer, GenerationManifest manifest) {
        catalog.keepAsTransferBase(peer, manifest.id());
    }

    /** Returns an account for the heap that work on this store takes. */
    public NamespaceShares.Account openHeapAccount() {
        return budget.heap().open(group.namespace());
    }

    public Path manifestFile(GenerationManifest manifest) {
        return catalog.file(manifest.id());
    }

    /** Returns the pages of all generations. Add pages only while a staged generation is open. */
    public PageStore pages() {
        return pages;
    }

    /**
     * Snapshots the volumes. Copies what changed while the application runs, then begins the pause
     * once for a final pass, and ends it before this call returns.
     *
     * @param volumes the volumes' paths, by claim name
     */
    public StagedGeneration stageSnapshot(
            GenerationId id, Map<String, Path> volumes, WritePause pause) {
        StagedGeneration staged = stage();
        boolean built = false;
        try {
            snapshot(staged, id, volumes, pause);
            built = true;
            return staged;
        } catch (IOException | IllegalArgumentException e) {
            throw new ReplicationException("cannot take snapshot " + id + " of " + group, e);
        } finally {
            if (!built) {
                staged.close();
            }
        }
    }

    private void snapshot(
            StagedGeneration staged, GenerationId id, Map<String, Path> volumes, WritePause pause)
            throws IOException {
        Optional<GenerationManifest> newest = catalog.pin(_ -> true);
        try (var builder =
                new SnapshotBuilder(group, id, volumes, pages, keptClones, openHeapAccount())) {
            long lossCount = staged.lossCountAtStart();
            Optional<ChangeStamps> valid =
                    lastSnapshot
                            .getAndSet(Optional.empty())
                            .filter(last ->
                                    last.lossCount() == lossCount
                                            && last.snapshot().mismatch().isEmpty()
                                            && newest.equals(
                                                    Optional.of(last.snapshot().manifest())))
                            .map(last -> last.snapshot().stamps());
            if (valid.isEmpty() || pause instanceof WritePause.Copied) {
                keptClones.releaseAll();
            }
            ChangeStamps stamps = valid.orElseGet(() -> new ChangeStamps(stampsHeap));
            stamps.expire(Math.floorMod(id.number().value(), FULL_READ_PERIOD), FULL_READ_PERIOD);
            SnapshotBuilder.Snapshot snapshot =
                    builder.build(
                            ScanResult.of(newest.map(this::manifestFile), stamps), staged, pause);
            stampsHeap.set(snapshot.stamps().heapBytes());
            staged.setManifest(snapshot.manifest());
            mismatch = snapshot.mismatch();
            lastSnapshot.set(Optional.of(new LastSnapshot(snapshot, lossCount)));
        } finally {
            newest.ifPresent(manifest -> catalog.unpin(manifest.id()));
        }
    }

    /**
     * Starts a generation that a peer is about to send. First quarantines the generations that are
     * damaged, so that the transfer neither builds on them nor skips their lost pages.
     */
    public StagedGeneration stageIncoming() {
        StagedGeneration staged = stage();
        try {
            maintenance.quarantineIncomplete();
            return staged;
        } catch (IOException e) {
            staged.close();
            throw new ReplicationException("cannot check the generations of " + group, e);
        }
    }

    private StagedGeneration stage() {
        try {
            maintenance.scrub();
            catalog.prune(); // A shorter retention must free the room that this generation may
            // lack.
            return new StagedGeneration(root, catalog, pages, maintenance);
        } catch (IOException e) {
            throw new ReplicationException("cannot write generations of " + group, e);
        }
    }

    /** Checks that the disk has room for this many more bytes of pages. */
    public void checkRoomFor(long bytes) {
        try {
            long freeBytes = Files.getFileStore(root).getUsableSpace();
            if (bytes + RESERVED_BYTES > freeBytes) {
                throw new ReplicationException(
                        "the disk of "
                                + root
                                + " is full: the generation needs "
                                + Math.ceilDiv(bytes + RESERVED_BYTES, 1 << 20)
                                + " MiB, and "
                                + (freeBytes >> 20)
                                + " MiB are free");
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot read the free space of " + root, e);
        }
    }

    /**
     * Durably deletes the generations of earlier epochs that are numbered above {@code floor}, the
     * generation from which the group's new writer started. They contain writes that the new writer
     * lacks.
     */
    public void dropDiverged(Epoch epoch, Generation floor) {
        try {
            catalog.dropDiverged(epoch, floor);
        } catch (IOException e) {
            throw new ReplicationException("cannot drop generations of " + group, e);
        }
    }

    /** Removes a corrupt generation, and keeps its manifest for inspection. */
    public void quarantine(GenerationManifest manifest) {
        try {
            catalog.quarantine(manifest, "content verification failed");
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot quarantine " + manifest.id() + " of " + group, e);
        }
    }

    /**
     * Returns the names of the claims in a generation. If its manifest is damaged, it is
     * quarantined.
     */
    public Set<String> claims(GenerationManifest manifest) {
        try {
            ManifestReader.verifyChecksum(manifestFile(manifest));
            try (ManifestReader entries = ManifestReader.open(manifestFile(manifest))) {
                return VolumeRestorer.claims(entries);
            }
        } catch (IOException e) {
            if (e instanceof DamagedGenerationException) {
                quarantine(manifest);
            }
            throw new ReplicationException("cannot read " + manifest.id() + " of " + group, e);
        }
    }

    /** Checks every page of a complete generation against its digest. */
    public void verify(GenerationManifest manifest) {
        try {
            maintenance.verify(manifest);
        } catch (IOException e) {
            throw new ReplicationException(
                    "generation " + manifest.id() + " of " + group + " is damaged", e);
        }
    }

    /**
     * Verifies a generation and durably replaces the content of its volumes. A damaged generation
     * is quarantined, and the volumes stay as they are. Safe to repeat after an interruption.
     *
     * <p>If the volumes are empty, they have nothing to lose, and are written during the check. A
     * failure empties them again. Nothing may use them until this method has returned.
     *
     * @param volumes the volumes' paths, by claim name
     */
    public void restore(GenerationManifest manifest, Map<String, Path> volumes) {
        Optional<GenerationManifest> pinned = catalog.pin(manifest::equals);
        try {
            verifyAndWrite(manifest, volumes);
        } catch (IOException | IllegalArgumentException e) {
            throw new ReplicationException("cannot restore " + manifest.id() + " of " + group, e);
        } finally {
            pinned.ifPresent(_ -> catalog.unpin(manifest.id()));
        }
    }

    private void verifyAndWrite(GenerationManifest manifest, Map<String, Path> volumes)
            throws IOException {
        try (PageReader reader = pages.reader();
                var restorer = new VolumeRestorer(reader, skipOwners)) {
            maintenance.verifyManifest(manifest);
            Map<String, Path> targets;
            try (ManifestReader entries = ManifestReader.open(manifestFile(manifest))) {
                targets = VolumeRestorer.checkTargets(entries, volumes);
            }
            try (ManifestReader entries = ManifestReader.open(manifestFile(manifest))) {
                if (targets.values().stream()
                        .allMatch(path -> Files.isReadable(path) && isEmpty(path))) {
                    long lossCount = pages.lossCount();
                    restorer.restoreDuring(
                            () -> verifyUnrepaired(manifest, lossCount), entries, targets);
                } else {
                    maintenance.verify(manifest);
                    restorer.restore(entries, targets);
                }
            }
        } catch (DamagedGenerationException e) {
            catalog.quarantine(manifest, String.valueOf(e.getMessage()));
            maintenance.quarantineIncomplete();
            throw e;
        }
    }

    /** Also fails if a page was lost: it may have been restored, and repaired before its check. */
    private void verifyUnrepaired(GenerationManifest manifest, long lossCount) throws IOException {
        maintenance.verify(manifest);
        if (pages.lossCount() != lossCount) {
            throw new IOException("the store lost a page during the restore; try again");
        }
    }

    /** Returns true if the volumes, which nothing writes, have the generation's content. */
    public boolean matchesVolumes(GenerationManifest manifest, Map<String, Path> volumes) {
        // The answer decides whether writes are discarded, so every byte is compared.
        lastSnapshot.set(Optional.empty());
        try (StagedGeneration current =
                        stageSnapshot(manifest.id(), volumes, WritePause.stoppedAt(Instant.EPOCH));
                ManifestReader actual = ManifestReader.open(current.manifestFile());
                ManifestReader expected = ManifestReader.open(manifestFile(manifest))) {
            while (expected.next()) {
                if (!actual.next() || !actual.entry().isEquivalentTo(expected.entry())) {
                    return false;
                }
            }
            return !actual.next();
        } catch (IOException e) {
            throw new ReplicationException("cannot compare the volumes of " + group, e);
        }
    }

    /**
     * Copies a deposed writer's volumes, which may hold unreplicated writes, to {@code
     * divergence-eN/content/CLAIM} for manual recovery, unless that copy exists. It has no owners,
     * setuid bits or device nodes, and is never deleted automatically.
     *
     * @return the directory {@code divergence-eN}
     */
    public Path preserveDivergence(Epoch epoch, Instant now, Map<String, Path> volumes) {
        Path target = root.resolve("divergence-e" + epoch);
        if (Files.exists(target)) {
            return target;
        }
        Path staging = root.resolve(GenerationCatalog.STAGING_PREFIX + target.getFileName());
        // A copy that fails, most often on a full disk, must not keep that disk full.
        try (Closeable _ = () -> DurableFileOps.deleteRecursively(staging);
                StagedGeneration staged =
                        stageSnapshot(
                                new GenerationId(epoch, Generation.NONE),
                                volumes,
                                WritePause.stoppedAt(now));
                ManifestReader entries = ManifestReader.open(staged.manifestFile());
                PageReader reader = pages.reader();
                var restorer = new VolumeRestorer(reader, skipOwners)) {
            DurableFileOps.deleteRecursively(staging);
            restorer.export(entries, Files.createDirectories(staging.resolve("content")));
            DurableFileOps.sync(Files.copy(staged.manifestFile(), staging.resolve("manifest")));
            DurableFileOps.sync(staging);
            Files.move(staging, target, StandardCopyOption.ATOMIC_MOVE);
            DurableFileOps.sync(root);
            return target;
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot preserve the unreplicated writes of " + group, e);
        }
    }

    /**
     * Returns the copies that {@link #preserveDivergence} has made. It works before {@link #load}.
     */
    public DivergenceDirectories divergences() {
        return divergences;
    }

    /** Samples the metadata of a generation that is pinned or spared. */
    public RestoreTrial sampleForTrial(GenerationManifest manifest) {
        try (ManifestReader entries = ManifestReader.open(manifestFile(manifest))) {
            return RestoreTrial.sample(entries);
        } catch (IOException e) {
            throw new ReplicationException("cannot read " + manifest.id() + " of " + group, e);
        }
    }

    /** Returns the size of the stored pages. */
    public long storedBytes() {
        return pages.storedBytes();
    }

    /** Returns true if a volume is a file system with nothing in it. */
    public static boolean isEmpty(Path volume) {
        if (!Files.isDirectory(volume)) {
            return false;
        }
        try (Stream<Path> entries = Files.list(volume)) {
            return entries.allMatch(entry -> entry.endsWith(VolumeScanner.LOST_AND_FOUND));
        } catch (IOException | UncheckedIOException e) {
            throw new ReplicationException("cannot list " + volume, e);
        }
    }

    /** Returns the store's share of the {@link StoreBudget}. Do not use the store afterwards. */
    public void close() {
        keepReflinksIn(List.of());
        try (stampsHeap;
                divergencesDisk;
                catalog) {
            pages.close();
        } catch (IOException e) {
            throw new ReplicationException("cannot close the generations of " + group, e);
        }
    }
}
