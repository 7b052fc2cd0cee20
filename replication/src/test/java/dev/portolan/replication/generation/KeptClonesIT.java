package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.StoreFixture.MIB;
import static dev.portolan.replication.generation.StoreFixture.awaitSettled;
import static dev.portolan.replication.generation.StoreFixture.bytesRead;
import static dev.portolan.replication.generation.StoreFixture.flipByte;
import static dev.portolan.replication.generation.StoreFixture.shell;
import static dev.portolan.replication.pages.PageDigest.PAGE_BYTES;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.simulation.Seeds;
import dev.portolan.model.volume.Generation;
import dev.portolan.replication.generation.LoopFileSystem.Kind;
import dev.portolan.replication.linux.Inode;
import dev.portolan.replication.linux.OpenFile;
import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.PageReader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Checks that a snapshot skips the unchanged pages of a large file, and no others. */
@Timeout(120)
@Tag("slow")
class KeptClonesIT {
    /** The file has a hole up to here, and then data across the border between two segments. */
    private static final int DATA_START = 60 * MIB;

    private static final int DATA_BYTES = 8 * MIB;

    @TempDir Path directory;
    private StoreFixture fixture;
    private LoopFileSystem fileSystem;
    private Path file;

    private void mount(Kind kind) throws IOException {
        ExternalPrograms.require("xfs_io");
        fixture = new StoreFixture(directory);
        fileSystem = LoopFileSystem.mount(kind, directory.resolve("image"), fixture.volume);
        fixture.store.keepReflinksIn(List.of(fixture.volume));
        file = fixture.volume.resolve("db");
        createFile();
    }

    private void createFile() throws IOException {
        run(
                "rm -f db; truncate -s %d db; seq 9999999 | head -c %d >> db"
                        .formatted(DATA_START, DATA_BYTES));
    }

    @AfterEach
    void unmount() throws IOException {
        if (fileSystem != null) {
            fixture.store.close();
            fileSystem.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"XFS", "BTRFS", "BTRFS_NODATACOW"})
    void onlyTheChangedPagesAreReadOfABusyFileAndOfASettledOne(Kind kind) throws IOException {
        mount(kind);
        fixture.snapshot();
        flipByte(file, DATA_START + 5);
        assertThat(snapshotAndCountBytes()).isLessThan(DATA_BYTES / 2);
        flipByte(file, DATA_START + 5L * MIB);
        awaitSettled();
        assertThat(snapshotAndCountBytes()).isLessThan(DATA_BYTES / 2);
        assertThat(fileSystem.openClones()).isOne();
        assertThat(StoreFixture.names(fixture.volume)).containsExactly("db");
        fixture.assertComesBackFrom(fixture.store);
    }

    @ParameterizedTest
    @EnumSource
    void randomChangesGiveTheSameSnapshotsAsAFullRead(Kind kind) throws IOException {
        mount(kind);
        for (long seed : Seeds.of(1, Duration.ZERO)) {
            var random = new Random(31 * seed + kind.name().hashCode());
            createFile();
            for (int round = 0; round < 20; round++) {
                String early = randomScript(random);
                String late = random.nextBoolean() ? randomScript(random) : "";
                run(early);
                if (round == 10) {
                    awaitSettled();
                } else if (random.nextInt(8) == 0) {
                    abandonSnapshot();
                }
                fixture.snapshot(() -> run(late), () -> {});
                assertStoredAsRead("seed " + seed + ", round " + round + "\n" + early + late);
            }
        }
    }

    /** Btrfs can neither collapse nor insert a range, and a range may lie beyond the file's end. */
    private static String randomScript(Random random) {
        var script = new StringBuilder();
        for (int i = random.nextInt(4); i >= 0; i--) {
            int offset = DATA_START + random.nextInt(DATA_BYTES);
            int block = offset & -4096;
            int bytes = 1 + random.nextInt(100_000);
            int blocks = 4096 * (1 + random.nextInt(24));
            String fill = "-S " + random.nextInt(256);
            String range = " " + offset + " " + bytes;
            String aligned = " " + block + " " + blocks;
            String command =
                    switch (random.nextInt(14)) {
                        case 0 -> io("pwrite " + fill + range);
                        case 1 -> io("pwrite " + fill + aligned) + " -d";
                        case 2 -> io("mmap -w" + aligned) + " -c 'mwrite " + fill + aligned + "'";
                        case 3 -> io("fpunch" + range);
                        case 4 -> io("fzero" + range);
                        case 5 -> io("falloc" + range);
                        case 6 -> io("fcollapse" + aligned);
                        case 7 -> io("finsert" + aligned);
                        case 8 -> io("reflink db " + (block - blocks) + aligned);
                        case 9 -> "truncate -s -%d db; truncate -s +%d db".formatted(bytes, blocks);
                        case 10 -> "seq %d >> db".formatted(bytes);
                        case 11 -> "cp --reflink=always db new; mv db old; mv new db";
                        case 12 -> "mv old new; mv db old; mv new db || mv old db";
                        default ->
                                "cp --reflink=never db new; "
                                        + io("dedupe new " + block + aligned)
                                        + "; rm new";
                    };
            script.append("{ ").append(command).append("; } || true\n");
        }
        return script.toString();
    }

    private static String io(String command) {
        return "xfs_io db -c '" + command + "'";
    }

    @Test
    void aFileThatWasBrieflyInADirectoryOfItsNameKeepsItsPages() throws IOException {
        mount(Kind.XFS);
        fixture.snapshot();
        run("mv db x; mkdir db; mv x db");
        awaitSettled();
        fixture.snapshot(() -> run("mv db/x x; rmdir db; mv x db"), () -> {});
        assertStoredAsRead("after the file has returned");
    }

    @Test
    void aSegmentMayHaveMoreExtentsThanOneCallReturns() throws IOException {
        mount(Kind.XFS);
        run("xfs_io db -c 'pwrite 0 12m'");
        run(
                "for ((i = 1; i < 3072; i += 2)); do echo reflink db 60m $((i * 4))k 4k; done |"
                        + " xfs_io db");
        fixture.snapshot();
        flipByte(file, 11L * MIB);
        assertThat(snapshotAndCountBytes()).isLessThan(DATA_BYTES / 2);
        assertStoredAsRead("in the third batch of extents");
    }

    @Test
    void aShiftWithinACompressedExtentIsNoticedAlthoughItsAddressStays() throws IOException {
        mount(Kind.BTRFS_COMPRESSED);
        fixture.snapshot();
        run(io("reflink db %d %d 32k".formatted(DATA_START + (32 << 10), DATA_START)));
        fixture.snapshot();
        assertStoredAsRead("after the shift");
    }

    @ParameterizedTest
    @EnumSource(names = {"XFS", "BTRFS_NODATACOW"})
    void storesToAMappingThatOutlivesTheSnapshotsAreNoticed(Kind kind) throws IOException {
        mount(kind);
        try (var channel =
                        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
                Arena arena = Arena.ofConfined()) {
            MemorySegment page = channel.map(FileChannel.MapMode.READ_WRITE, DATA_START, 9, arena);
            for (int i = 0; i < 3; i++) {
                int index = i;
                fixture.snapshot(() -> page.set(ValueLayout.JAVA_BYTE, index, (byte) 1), () -> {});
                assertStoredAsRead("store " + i);
            }
        }
    }

    @Test
    void aFileThatLeavesDuringThePreCopyAndReturnsIsReadInFull() throws IOException {
        mount(Kind.XFS);
        fixture.snapshot();
        Path away = Files.move(file, fixture.volume.resolve("away"));
        fixture.snapshot(() -> Files.move(away, file), () -> {});
        assertStoredAsRead("the base has no pages at this path");
    }

    @Test
    void anAbandonedSnapshotARestoreAndADamagedPageLeaveNothingWrong() throws IOException {
        mount(Kind.XFS);
        GenerationManifest first = fixture.snapshot();
        flipByte(file, DATA_START);
        abandonSnapshot();
        fixture.snapshot();
        assertStoredAsRead("after an abandoned snapshot");

        fixture.store.restore(first, Map.of("data", fixture.volume));
        fixture.snapshot();
        assertStoredAsRead("after a restore");

        flipByte(StoreFixture.packs(fixture.root).getFirst(), MIB);
        fixture.snapshot();
        fixture.assertComesBackFrom(fixture.store);
    }

    @Test
    void theScheduledFullReadFindsAChangeInASharedExtentAndEndsTheSkipping() throws IOException {
        mount(Kind.XFS);
        awaitSettled();
        fixture.snapshot();
        fixture.skipNumbers(GenerationStore.FULL_READ_PERIOD);
        assertThat(snapshotAndCountBytes()).isGreaterThan(DATA_BYTES);
        assertThat(fixture.store.fullReadMismatch()).isEmpty();
        try (Inode inode = Inode.ofTrusted(file);
                OpenFile open = inode.openForReading()) {
            flipByte(fileSystem.image(), open.sharedBlocks(DATA_START, PAGE_BYTES)[0]);
        }
        run(io("fadvise -d 0 0"));

        fixture.skipNumbers(GenerationStore.FULL_READ_PERIOD);
        fixture.snapshot();

        assertThat(fixture.store.fullReadMismatch().orElseThrow()).contains("data/db", "1 page ");
        assertStoredAsRead("after the full read");
        assertThat(snapshotAndCountBytes()).isGreaterThan(DATA_BYTES);
        assertThat(fixture.store.fullReadMismatch()).isEmpty();
        assertThat(fileSystem.openClones()).isZero();
    }

    @Test
    void aCloneIsReleasedWithItsFileWhenSpaceIsLowAndDuringASnapshot() throws IOException {
        mount(Kind.XFS);
        fixture.snapshot();
        run("mv db other; truncate -s 1M db");
        fixture.snapshot();
        assertThat(fileSystem.openClones()).isOne();
        run("mv other db");
        fixture.snapshot();
        assertThat(fileSystem.openClones()).isOne();

        run("mkdir lost+found; xfs_io -f lost+found/filler -c 'falloc 0 1500m'");
        fixture.store.keepReflinksIn(List.of(fixture.volume));
        assertThat(fileSystem.openClones()).isZero();
        fixture.snapshot();
        assertThat(fileSystem.openClones()).isZero();

        run("truncate -s 0 lost+found/filler");
        fixture.store.keepReflinksIn(List.of(fixture.volume));
        flipByte(file, DATA_START);
        fixture.snapshot();
        assertThat(fileSystem.openClones()).isOne();
        fixture.snapshot(
                () -> flipByte(file, DATA_START), () -> fixture.store.keepReflinksIn(List.of()));
        assertThat(fileSystem.openClones()).isZero();
        assertStoredAsRead("released during the snapshot");
    }

    private void run(String script) throws IOException {
        shell(fixture.volume, script);
    }

    private void abandonSnapshot() {
        var id = new GenerationId(StoreFixture.EPOCH, new Generation(1));
        fixture.store
                .stageSnapshot(
                        id, Map.of("data", fixture.volume), WritePause.stoppedAt(Instant.EPOCH))
                .close();
    }

    private long snapshotAndCountBytes() throws IOException {
        long before = bytesRead();
        fixture.snapshot();
        return bytesRead() - before;
    }

    /** Compares each page of the file with the newest generation's, without the snapshot's code. */
    private void assertStoredAsRead(String description) throws IOException {
        Path manifest = fixture.store.manifestFile(fixture.store.newest().orElseThrow());
        EntryPath path = EntryPath.root("data").child("db");
        try (FileChannel live = FileChannel.open(file);
                ManifestReader entries = ManifestReader.open(manifest);
                PageReader stored = fixture.store.pages().reader()) {
            long size = live.size();
            assertThat(entries.pagesAt(path).sizeBytes()).as(description).isEqualTo(size);
            ByteBuffer actual = ByteBuffer.allocateDirect(PAGE_BYTES);
            for (long page = 0; page * PAGE_BYTES < size; page++) {
                int length = live.read(actual.clear(), page * PAGE_BYTES);
                PageDigest digest =
                        entries.pagesAt(path.withSegment(page / ManifestEntry.SEGMENT_PAGES))
                                .digestOf(page);
                ByteBuffer expected =
                        digest.isZeros()
                                ? PageDigest.zeros(length)
                                : stored.read(digest, length).orElseThrow();
                assertThat(actual.flip().mismatch(expected))
                        .as("page %d: %s", page, description)
                        .isEqualTo(-1);
            }
        }
    }
}
