package dev.portolan.replication.backup;

import com.google.common.hash.Hashing;

import dev.portolan.model.volume.BackupStatus;
import dev.portolan.replication.bucket.BackupIndex;
import dev.portolan.replication.bucket.BackupRepository;
import dev.portolan.replication.bucket.BucketException;
import dev.portolan.replication.generation.DamagedGenerationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.ManifestReader;
import dev.portolan.replication.generation.PageDigests;
import dev.portolan.replication.generation.ParallelTasks;
import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.PageReader;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Backs one generation up. A page that the newest backup has at the same place is not sent again.
 * The others go into new packs, each a sequence of {@code SHA-256, u32 length, bytes}. The two
 * manifests are compared as streams, so memory grows only with the number of packs.
 */
public final class GenerationUpload {
    static final int PACK_PAGES = BackupRepository.PART_BYTES / PageDigest.PAGE_BYTES;

    /** The backup to build on, with its files. */
    private record Base(BackupIndex index, Path manifest, Path extents) {}

    private record Page(PageDigest digest, int length) {}

    private final BackupRepository repository;
    private final GenerationStore store;

    /** The packs of the new backup. One that is being filled has no name yet. */
    private final List<BackupIndex.Pack> packs = new ArrayList<>();

    /** The position in {@link #packs} of each pack of the base that is used again. */
    private final Map<Integer, Integer> reused = new HashMap<>();

    private final List<Page> filling = new ArrayList<>();
    private int fillingPosition;
    private String salt = "";
    private Optional<BackupStatus.Damage> damage = Optional.empty();

    private GenerationUpload(BackupRepository repository, GenerationStore store) {
        this.repository = repository;
        this.store = store;
    }

    /**
     * Backs a pinned generation up. After a failure, another call with the same generation sends
     * only what is missing.
     *
     * @return the damage that was found in the newest backup, and that the new one does not have
     */
    public static Optional<BackupStatus.Damage> run(
            BackupRepository repository, GenerationStore store, GenerationManifest manifest)
            throws IOException {
        var upload = new GenerationUpload(repository, store);
        upload.upload(manifest);
        return upload.damage;
    }

    private void upload(GenerationManifest manifest) throws IOException {
        Optional<Base> base = Optional.empty();
        // A clock that ran ahead may have left backups with later times.
        for (BackupRepository.Entry newest :
                repository.backups().stream()
                        .filter(entry -> !entry.point().time().isAfter(manifest.snapshotTime()))
                        .limit(1)
                        .toList()) {
            if (newest.point().equals(manifest.restorePoint())) {
                return; // The answer to an earlier attempt was lost.
            }
            base = newest.damageMark().isPresent() ? Optional.empty() : readBase(newest);
            salt = base.map(found -> found.index().salt()).orElse(newest.item().name());
        }
        Path extents = repository.createScratchFile();
        try (var transfers = new ParallelTasks();
                var located = new PageExtents.Writer(extents)) {
            sendPages(store.manifestFile(manifest), base, located, transfers);
            transfers.awaitAll();
        }
        var index =
                new BackupIndex(
                        manifest.id().epoch().value(),
                        manifest.pageCount(),
                        manifest.digest(),
                        salt,
                        repository.lockedUntil(),
                        repository.writeFile(checked(manifest), salt),
                        repository.writeFile(extents, salt),
                        packs);
        repository.publish(manifest.restorePoint(), index, base.map(Base::index));
    }

    /** Returns the manifest's file after a check, because the node's disk may have damaged it. */
    private Path checked(GenerationManifest manifest) throws IOException {
        Path file = store.manifestFile(manifest);
        if (!ManifestReader.summarize(file).equals(manifest)) {
            throw new DamagedGenerationException("the manifest was replaced");
        }
        return file;
    }

    private Optional<Base> readBase(BackupRepository.Entry newest) throws IOException {
        try {
            BackupIndex index = repository.index(newest);
            for (String name : index.objects().toList()) {
                if (!repository.has(name)) {
                    damage =
                            Optional.of(
                                    new BackupStatus.Damage(
                                            newest.point().time(),
                                            "the data object " + name + " is missing"));
                }
            }
            Path manifest = repository.createScratchFile();
            Optional<GenerationStore.Pin> local = store.pin(index.digest());
            if (local.isPresent()) {
                try (GenerationStore.Pin pin = local.get()) {
                    Files.delete(manifest);
                    Files.createLink(manifest, checked(pin.manifest()));
                }
            } else {
                manifest = repository.readFile(index.content());
            }
            return Optional.of(new Base(index, manifest, repository.readFile(index.extents())));
        } catch (BucketException e) {
            if (!e.isDamage()) {
                throw e;
            }
            damage =
                    Optional.of(
                            new BackupStatus.Damage(
                                    newest.point().time(), String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    private void sendPages(
            Path manifest, Optional<Base> base, PageExtents.Writer located, ParallelTasks transfers)
            throws IOException {
        List<BackupIndex.Pack> basePacks =
                base.map(found -> found.index().packs()).orElse(List.of());
        try (ManifestReader entry = ManifestReader.open(manifest);
                ManifestReader baseEntry = ManifestReader.open(base.map(Base::manifest));
                var baseSlots =
                        new PageExtents.Reader(
                                base.isPresent()
                                        ? Files.newInputStream(base.get().extents())
                                        : InputStream.nullInputStream(),
                                basePacks)) {
            while (entry.next()) {
                PageDigests pages = entry.pages();
                PageDigests before = baseEntry.pagesAt(entry.path());
                for (int index = 0; index < pages.count(); index++) {
                    int old = before.indexOf(pages.pageNumber(index));
                    Optional<PageExtents.Slot> slot =
                            old >= 0 && before.digest(old).equals(pages.digest(index))
                                    ? reuse(
                                            baseSlots.advanceTo(baseEntry.pagesBefore() + old),
                                            basePacks)
                                    : Optional.empty();
                    located.add(
                            slot.isPresent()
                                    ? slot.get()
                                    : append(new Page(pages.digest(index), pages.length(index))));
                    if (filling.size() == PACK_PAGES) {
                        sendPack(transfers);
                    }
                }
            }
        }
        if (!filling.isEmpty()) {
            sendPack(transfers);
        }
    }

    /**
     * Leaves out a pack that is more than half unused, so that the bucket and a restore carry at
     * most twice the data.
     */
    private Optional<PageExtents.Slot> reuse(
            PageExtents.Slot slot, List<BackupIndex.Pack> basePacks) throws IOException {
        BackupIndex.Pack pack = basePacks.get(slot.pack());
        if (2 * pack.usedPages() < pack.pages() || !repository.has(pack.name())) {
            return Optional.empty();
        }
        int position =
                reused.computeIfAbsent(
                        slot.pack(),
                        _ -> {
                            packs.add(new BackupIndex.Pack(pack.name(), pack.pages(), 0));
                            return packs.size() - 1;
                        });
        packs.set(
                position,
                new BackupIndex.Pack(
                        pack.name(), pack.pages(), packs.get(position).usedPages() + 1));
        return Optional.of(new PageExtents.Slot(position, slot.index()));
    }

    private PageExtents.Slot append(Page page) {
        if (filling.isEmpty()) {
            fillingPosition = packs.size();
            packs.add(new BackupIndex.Pack("", 0, 0));
        }
        filling.add(page);
        return new PageExtents.Slot(fillingPosition, filling.size() - 1);
    }

    private void sendPack(ParallelTasks transfers) throws IOException {
        List<Page> pages = List.copyOf(filling);
        filling.clear();
        ByteBuffer digests = ByteBuffer.allocate(pages.size() * PageDigest.BYTES);
        for (int i = 0; i < pages.size(); i++) {
            pages.get(i).digest().write(digests, i * PageDigest.BYTES);
        }
        String name = repository.nameFor(salt, Hashing.sha256().hashBytes(digests));
        packs.set(fillingPosition, new BackupIndex.Pack(name, pages.size(), pages.size()));
        if (!repository.has(name)) {
            transfers.start(() -> repository.write(name, out -> writePages(pages, out)));
        }
    }

    private void writePages(List<Page> pages, OutputStream out) throws IOException {
        byte[] record = new byte[PageDigest.BYTES + Integer.BYTES + PageDigest.PAGE_BYTES];
        ByteBuffer buffer = ByteBuffer.wrap(record);
        try (PageReader reader = store.pages().reader()) {
            for (Page page : pages) {
                ByteBuffer content =
                        reader.readVerified(page.digest(), page.length())
                                .orElseThrow(() ->
                                        new DamagedGenerationException(
                                                "a page of the snapshot is damaged on this node"));
                page.digest().write(buffer.clear(), 0);
                buffer.position(PageDigest.BYTES).putInt(page.length()).put(content);
                out.write(record, 0, buffer.position());
            }
        }
    }
}
