package dev.portolan.replication.backup;

import dev.portolan.model.volume.BackupProblem;
import dev.portolan.replication.bucket.BackupIndex;
import dev.portolan.replication.bucket.BackupRepository;
import dev.portolan.replication.bucket.BucketException;
import dev.portolan.replication.generation.DamagedGenerationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.ManifestReader;
import dev.portolan.replication.generation.ParallelTasks;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.pages.PageDigest;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads a backup of a volume group, to check it or to restore it. It takes one bit of memory for
 * each page.
 */
public final class GenerationDownload {
    /** The pages that a backup needs from one pack, and the sum of a word of their digests. */
    private static final class Needed {
        private final BitSet slots = new BitSet();
        private long checksum;
    }

    @FunctionalInterface
    private interface PageSink {
        void accept(PageDigest digest, ByteBuffer content) throws IOException;
    }

    private GenerationDownload() {}

    /**
     * Reads every object of a backup, and checks every page against its manifest. Nothing is
     * stored.
     *
     * @throws BucketException for the first fault
     */
    public static void verify(BackupRepository repository, BackupRepository.Entry backup)
            throws IOException {
        BackupIndex index = repository.index(backup);
        Path manifest = repository.readFile(index.content());
        try {
            checkIdentity(ManifestReader.summarize(manifest), backup, index);
        } catch (DamagedGenerationException e) {
            throw new BucketException(
                    BackupProblem.Reason.BackupDamaged, String.valueOf(e.getMessage()), e);
        }
        readPages(
                repository,
                index,
                manifest,
                (digest, content) -> {
                    if (!PageDigest.of(content).equals(digest)) {
                        throw BucketException.damaged("a page does not match its digest");
                    }
                });
    }

    /**
     * Adds a backup to a store as a generation. Its pages are authentic, and the restore checks
     * their digests.
     */
    public static void into(
            GenerationStore store, BackupRepository repository, BackupRepository.Entry backup)
            throws IOException {
        BackupIndex index = repository.index(backup);
        try (StagedGeneration staged = store.stageIncoming()) {
            Files.move(
                    repository.readFile(index.content()),
                    staged.manifestFile(),
                    StandardCopyOption.REPLACE_EXISTING);
            checkIdentity(staged.readManifest(), backup, index);
            readPages(
                    repository,
                    index,
                    staged.manifestFile(),
                    (digest, content) -> {
                        repository.checkWanted();
                        store.pages().add(digest, content);
                    });
            repository.checkWanted();
            staged.commit();
        }
    }

    private static void checkIdentity(
            GenerationManifest manifest, BackupRepository.Entry backup, BackupIndex index)
            throws BucketException {
        if (!manifest.digest().equals(index.digest())
                || !manifest.restorePoint().equals(backup.point())) {
            throw BucketException.damaged(
                    "the object " + backup.item().key() + " names another generation");
        }
    }

    private static void readPages(
            BackupRepository repository, BackupIndex index, Path manifest, PageSink sink)
            throws IOException {
        List<Needed> needed = Stream.generate(Needed::new).limit(index.packs().size()).toList();
        try (var slots =
                new PageExtents.Reader(
                        Files.newInputStream(repository.readFile(index.extents())),
                        index.packs())) {
            ManifestReader.forEachNewPage(
                    manifest,
                    Optional.empty(),
                    (entry, page, number) -> {
                        PageExtents.Slot slot = slots.advanceTo(number);
                        needed.get(slot.pack()).slots.set(slot.index());
                        needed.get(slot.pack()).checksum += entry.pages().digest(page).first();
                    });
        }
        try (var transfers = new ParallelTasks()) {
            for (int i = 0; i < needed.size(); i++) {
                BackupIndex.Pack pack = index.packs().get(i);
                Needed wanted = needed.get(i);
                transfers.start(() ->
                        repository.read(
                                pack.name(),
                                in -> readPack(new DataInputStream(in), pack, wanted, sink)));
            }
            transfers.awaitAll();
        }
    }

    private static void readPack(
            DataInputStream in, BackupIndex.Pack pack, Needed needed, PageSink sink)
            throws IOException {
        byte[] content = new byte[PageDigest.PAGE_BYTES];
        long checksum = 0;
        for (int slot = 0; slot < pack.pages(); slot++) {
            var digest = new PageDigest(in.readLong(), in.readLong(), in.readLong(), in.readLong());
            int length = in.readInt();
            if (length < 1 || length > content.length) {
                throw BucketException.damaged(
                        "the data object " + pack.name() + " has a page of " + length + " bytes");
            }
            in.readFully(content, 0, length);
            if (needed.slots.get(slot)) {
                checksum += digest.first();
                sink.accept(digest, ByteBuffer.wrap(content, 0, length));
            }
        }
        if (checksum != needed.checksum) {
            throw BucketException.damaged(
                    "the data object " + pack.name() + " has other pages than the manifest");
        }
    }
}
