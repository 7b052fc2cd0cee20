package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.StoreFixture.GROUP;
import static dev.portolan.replication.generation.StoreFixture.MIB;
import static dev.portolan.replication.generation.StoreFixture.flipByte;
import static dev.portolan.replication.generation.StoreFixture.names;
import static dev.portolan.replication.generation.StoreFixture.packs;
import static dev.portolan.replication.generation.StoreFixture.randomBytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.Retention;
import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.StoreBudget;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Checks the retention of volume snapshots (generations), and the handling of damaged ones. */
class GenerationStoreTest {
    @TempDir Path directory;
    private StoreFixture fixture;

    @BeforeEach
    void createFixture() throws IOException {
        fixture = new StoreFixture(directory);
    }

    @Test
    void opensRemainingGenerationsWhenAManifestIsDamaged() throws IOException {
        GenerationManifest first = write(1);
        write(2);
        flipByte(fixture.root.resolve("e5-g2.manifest"), 50);
        GenerationStore reopened = GenerationStore.open(GROUP, fixture.root);
        assertThat(reopened.all()).containsExactly(first);
        assertThat(names(fixture.root))
                .containsExactly("damaged-e5-g2.manifest", "e5-g1.manifest", "packs");
        reopened.quarantine(first);
        assertThat(names(fixture.root)).containsExactly("damaged-e5-g1.manifest", "packs");
    }

    @Test
    void aFailedRestoreQuarantinesTheGenerationAndLeavesTheVolume() throws IOException {
        GenerationManifest first = write(1);
        write(2);
        flipByte(packs(fixture.root).getLast(), 70_000);
        Path precious = Files.writeString(fixture.restored.resolve("precious"), "still here");
        assertThatThrownBy(() -> fixture.restoreFrom(fixture.store))
                .hasMessageContaining("page 4 of data/db is missing or does not match its digest");
        assertThat(precious).exists();
        assertThat(fixture.store.all()).containsExactly(first);
        fixture.restoreFrom(fixture.store);
        assertThat(fixture.restored.resolve("db")).hasBinaryContent(randomBytes(MIB, 1));
    }

    @Test
    void aDamagedGenerationLeavesAnEmptyVolumeAsItWas() throws IOException {
        write(1);
        flipByte(packs(fixture.root).getLast(), 70_000);
        var mode = PosixFilePermissions.fromString("rwxrwx--x");
        Files.setPosixFilePermissions(fixture.restored, mode);

        assertThatThrownBy(() -> fixture.restoreFrom(fixture.store))
                .hasMessageContaining("page 4 of data/db is missing or does not match its digest");

        assertThat(fixture.restored).isEmptyDirectory();
        assertThat(Files.getPosixFilePermissions(fixture.restored)).isEqualTo(mode);
        assertThat(fixture.store.all()).isEmpty();
    }

    @Test
    void findsDamageInABatchThatAnotherThreadChecks() throws IOException {
        int batchBytes = StoreMaintenance.VERIFY_BATCH_PAGES * PageDigest.PAGE_BYTES;
        Files.write(fixture.volume.resolve("db"), randomBytes(2 * batchBytes + MIB, 1));
        GenerationManifest manifest = fixture.snapshot();
        fixture.store.verify(manifest);

        flipByte(packs(fixture.root).getFirst(), 70_000);

        assertThatThrownBy(() -> fixture.store.verify(manifest))
                .hasMessageContaining("page 4 of data/db is missing or does not match its digest");
    }

    @Test
    void aSnapshotRepairsAPageThatRottedUnderAnUnchangedFile() throws IOException {
        write(1);
        Path pack = packs(fixture.root).getFirst();
        FileTime time = Files.getLastModifiedTime(pack);
        flipByte(pack, MIB - 1);
        Files.setLastModifiedTime(pack, time);
        fixture.snapshot();
        fixture.restoreFrom(fixture.store);
        assertThat(fixture.restored.resolve("db")).hasBinaryContent(randomBytes(MIB, 1));
    }

    @Test
    void retainsTheConfiguredNumberAndFreesTheRest() throws IOException {
        fixture.store.retain(new Retention(3, 0, 0));
        Files.write(fixture.volume.resolve("cold"), randomBytes(MIB / 8, 0));
        for (int i = 1; i <= 70; i++) {
            write(i);
        }
        GenerationStore reopened = GenerationStore.open(GROUP, fixture.root);
        assertThat(reopened.all())
                .extracting(manifest -> manifest.id().toString())
                .containsExactly("e5-g70", "e5-g69", "e5-g68");
        reopened.all().forEach(reopened::verify);
        assertThat(packs(fixture.root).stream().mapToLong(pack -> pack.toFile().length()).sum())
                .isLessThan(12 * MIB);
    }

    @Test
    void aPauseThatFailsAtItsEndDiscardsTheSnapshot() throws IOException {
        Files.writeString(fixture.volume.resolve("db"), "content");
        assertThatThrownBy(() ->
                        fixture.snapshot(
                                () -> {},
                                () -> {
                                    throw new IllegalStateException("thawed early");
                                }))
                .hasMessage("thawed early");
        assertThat(names(fixture.root)).containsExactly("packs");
        assertThat(packs(fixture.root)).isEmpty();
    }

    @Test
    void volumesMatchAGenerationOnlyUntilTheyAreWritten() throws IOException {
        GenerationManifest manifest = write(1);
        assertThat(fixture.store.matchesVolumes(manifest, Map.of("data", fixture.volume))).isTrue();
        flipByte(fixture.volume.resolve("db"), 5);
        assertThat(fixture.store.matchesVolumes(manifest, Map.of("data", fixture.volume)))
                .isFalse();
    }

    private GenerationManifest write(int seed) throws IOException {
        Files.write(fixture.volume.resolve("db"), randomBytes(MIB, seed));
        return fixture.snapshot();
    }

    @ParameterizedTest
    @ValueSource(ints = {400, -400})
    void aClockThatJumpsAndReturnsExpiresNothing(int days) throws IOException {
        Instant today = Instant.EPOCH.plus(Duration.ofDays(1_000));
        fixture.store.retain(new Retention(1, 0, 3));
        fixture.store.distrustTimesAfter(() -> today.plusSeconds(3_600));
        for (int age = 4; age >= 0; age--) {
            Files.write(fixture.volume.resolve("db"), randomBytes(age == 4 ? MIB : 1, age));
            fixture.snapshot(WritePause.stoppedAt(today.minus(Duration.ofDays(age))));
        }
        List<GenerationManifest> before = fixture.store.all();

        fixture.snapshot(WritePause.stoppedAt(today.plus(Duration.ofDays(days))));
        fixture.snapshot(WritePause.stoppedAt(today.plusSeconds(60)));

        assertThat(fixture.store.all()).containsAll(before.subList(1, 5));
    }

    @Test
    void aDeletionThatSpansSnapshotsPinsTheFullestUntilTheGracePeriodEnds() throws IOException {
        fixture.store.retain(new Retention(2, 0, 0, 0, "1h"));
        List<GenerationManifest> taken = new ArrayList<>();
        for (int pages : new int[] {20, 20, 14, 8, 30, 31, 32}) {
            Files.write(fixture.volume.resolve("db"), randomBytes(pages * (16 << 10), pages));
            taken.add(fixture.snapshot());
        }
        assertThat(GenerationStore.open(GROUP, fixture.root).beforeLosses())
                .containsExactly(taken.get(1));

        fixture.snapshot(WritePause.stoppedAt(Instant.EPOCH.plus(Duration.ofHours(1))));
        assertThat(fixture.store.all()).hasSize(2);
    }

    @Test
    void aVolumeThatIsFilledAndEmptiedAllTheTimePinsABoundedNumber() throws IOException {
        fixture.store.retain(new Retention(2, 0, 0));
        GenerationManifest largest = write(1);
        for (int i = 0; i < 40; i++) {
            Files.write(fixture.volume.resolve("db"), randomBytes(i % 2 * MIB / 8, i));
            fixture.snapshot();
        }
        assertThat(fixture.store.all()).hasSizeLessThanOrEqualTo(14).contains(largest);
    }

    @Test
    void oneNamespaceCannotFillTheDiskOfAnother() throws IOException {
        var budget = StoreBudget.of(64 * MIB, used -> 13 * MIB / 5 - used);
        GenerationStore greedy =
                GenerationStore.open(
                        GroupName.parse("bank/db/data"), directory.resolve("greedy"), budget);
        GenerationStore modest = GenerationStore.open(GROUP, directory.resolve("modest"), budget);
        for (int i = 1; i <= 2; i++) {
            commitRandom(greedy, i, MIB);
        }
        assertThatThrownBy(() -> commitRandom(greedy, 3, MIB))
                .hasMessageContaining(
                        "the snapshots of namespace bank use 3 MiB on this node, which is its share"
                                + " of the disk");
        commitRandom(modest, 4, MIB / 4);

        greedy.retain(new Retention(1, 0, 0));
        assertThatThrownBy(() -> commitRandom(greedy, 5, MIB))
                .as("the failure frees the pruned generation")
                .isNotNull();
        commitRandom(greedy, 6, MIB);
    }

    @Test
    void keptUnreplicatedWritesUseTheShareOfTheDiskUntilTheyAreDiscardedAndTheirHolesDoNot()
            throws IOException {
        var budget = StoreBudget.of(64 * MIB, used -> 4 * MIB - used);
        GenerationStore store = GenerationStore.open(GROUP, directory.resolve("diverged"), budget);
        try (var image = new RandomAccessFile(fixture.volume.resolve("disk.img").toFile(), "rw")) {
            image.setLength(1L << 30);
        }
        commitRandom(store, 1, MIB);
        List<Epoch> epochs = List.of(new Epoch(1), new Epoch(2), new Epoch(3));
        for (Epoch epoch : epochs) {
            store.preserveDivergence(epoch, Instant.EPOCH, Map.of("data", fixture.volume));
        }

        store.divergences().update(List.of());
        assertThatThrownBy(() -> commitRandom(store, 2, MIB / 4))
                .hasMessageContaining("its share of the disk");

        store.divergences().update(epochs.subList(0, 2));
        commitRandom(store, 3, MIB / 4);
    }

    @Test
    void aFailedCopyOfUnreplicatedWritesLeavesNoFiles() throws IOException {
        Path root = directory.resolve("diverged");
        GenerationStore store =
                GenerationStore.open(GROUP, root, StoreBudget.of(64 * MIB, _ -> 64 * MIB));
        commitRandom(store, 1, MIB);
        // The last step, the rename, then fails.
        Files.createSymbolicLink(root.resolve("divergence-e1"), Path.of("nowhere"));

        assertThatThrownBy(() ->
                        store.preserveDivergence(
                                new Epoch(1), Instant.EPOCH, Map.of("data", fixture.volume)))
                .hasMessageContaining("cannot preserve the unreplicated writes");

        assertThat(root).isDirectoryNotContaining("glob:**/staging-*");
    }

    private void commitRandom(GenerationStore store, int number, int bytes) throws IOException {
        Files.write(fixture.volume.resolve("db"), randomBytes(bytes, number));
        try (StagedGeneration staged =
                store.stageSnapshot(
                        new GenerationId(StoreFixture.EPOCH, new Generation(number)),
                        Map.of("data", fixture.volume),
                        WritePause.stoppedAt(Instant.EPOCH))) {
            staged.commit();
        }
    }

    @Test
    void aNamespaceWithTooManyFilesFailsOnlyItsOwnSnapshots() throws IOException {
        var budget = StoreBudget.of(64 << 10, _ -> Long.MAX_VALUE / 8);
        GenerationStore greedy =
                GenerationStore.open(
                        GroupName.parse("bank/db/data"), directory.resolve("greedy"), budget);
        GenerationStore modest = GenerationStore.open(GROUP, directory.resolve("modest"), budget);
        Path many = Files.createDirectory(fixture.volume.resolve("many"));
        for (int i = 0; i < 300; i++) {
            Files.createFile(many.resolve("x".repeat(200) + i));
        }

        assertThatThrownBy(() -> commitRandom(greedy, 1, 1))
                .hasMessageContaining("its share of the volume agent's memory");

        DurableFileOps.deleteRecursively(many);
        commitRandom(modest, 1, 1);
    }

    @Test
    void aFileOfSeveralSegmentsKeepsItsDataHolesAndSize() throws IOException {
        Path file = fixture.volume.resolve("disk.img");
        List<Long> offsets =
                List.of(
                        ManifestEntry.SEGMENT_BYTES - 100,
                        5 * ManifestEntry.SEGMENT_BYTES,
                        1L << 40);
        try (var image = new RandomAccessFile(file.toFile(), "rw")) {
            for (long offset : offsets) {
                image.seek(offset);
                image.write(randomBytes(20_000, offset));
            }
            image.setLength((1L << 40) + 3 * ManifestEntry.SEGMENT_BYTES + 7);
        }
        Files.writeString(fixture.volume.resolve("next"), "after the image");
        fixture.snapshot();
        GenerationManifest manifest = fixture.snapshot();

        fixture.restoreFrom(fixture.store);

        assertThat(Files.size(fixture.store.manifestFile(manifest))).isLessThan(2048);
        assertThat(fixture.restored.resolve("disk.img")).hasSize(Files.size(file));
        assertThat(fixture.restored.resolve("next")).hasContent("after the image");
        try (var image = new RandomAccessFile(fixture.restored.resolve("disk.img").toFile(), "r")) {
            for (long offset : offsets) {
                byte[] content = new byte[20_000];
                image.seek(offset);
                image.readFully(content);
                assertThat(content).isEqualTo(randomBytes(20_000, offset));
            }
        }
    }
}
