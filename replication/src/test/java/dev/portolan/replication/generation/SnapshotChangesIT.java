package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.StoreFixture.MIB;
import static dev.portolan.replication.generation.StoreFixture.awaitSettled;
import static dev.portolan.replication.generation.StoreFixture.bytesRead;
import static dev.portolan.replication.generation.StoreFixture.flipByte;
import static dev.portolan.replication.generation.StoreFixture.randomBytes;
import static dev.portolan.replication.generation.StoreFixture.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Checks that a snapshot has every write before its pause, and reads little besides. */
@Timeout(60)
class SnapshotChangesIT {
    @TempDir Path directory;
    private StoreFixture fixture;

    @BeforeEach
    void createFixture() throws IOException {
        fixture = new StoreFixture(directory);
    }

    @Test
    void filesMayGrowShrinkVanishAndChangeTypeAfterThePreCopy() throws IOException {
        shell(
                fixture.volume,
                "mkdir d; for f in grows shrinks vanishes turns d/f; do seq 9999 > $f; done");
        awaitSettled();
        fixture.snapshot(
                () ->
                        shell(
                                fixture.volume,
                                "seq 9 >> grows; truncate -s 119 shrinks; rm vanishes turns; mv d"
                                        + " turns; ln turns/f a"),
                () -> {});
        fixture.assertComesBackFrom(fixture.store);
    }

    @Test
    void aWriteThatKeepsSizeAndModificationTimeIsNoticed() throws IOException {
        Path file = Files.write(fixture.volume.resolve("db"), randomBytes(MIB, 1));
        FileTime time = Files.getLastModifiedTime(file);
        awaitSettled();
        fixture.snapshot();
        flipByte(file, 5);
        Files.setLastModifiedTime(file, time);
        fixture.snapshot();
        fixture.assertComesBackFrom(fixture.store);
    }

    @Test
    void storesToADirtyMappedPageAreNoticed() throws IOException {
        assertMappedStoresAreNoticed(fixture);
    }

    @Test
    void storesToAMappedPageOnTmpfsAreNoticed() throws IOException {
        assumeTrue(Files.isWritable(Path.of("/dev/shm")), "needs a tmpfs");
        Path volume = Files.createTempDirectory(Path.of("/dev/shm"), "portolan-volume");
        try {
            assertMappedStoresAreNoticed(new StoreFixture(directory.resolve("other"), volume));
        } finally {
            DurableFileOps.deleteRecursively(volume);
        }
    }

    private static void assertMappedStoresAreNoticed(StoreFixture fixture) throws IOException {
        Path file = Files.write(fixture.volume.resolve("db"), new byte[4096]);
        try (FileChannel channel =
                        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
                Arena arena = Arena.ofConfined()) {
            MemorySegment mapped = channel.map(FileChannel.MapMode.READ_WRITE, 0, 4096, arena);
            mapped.set(ValueLayout.JAVA_BYTE, 0, (byte) 1);
            awaitSettled();
            fixture.snapshot(() -> mapped.set(ValueLayout.JAVA_BYTE, 1, (byte) 2), () -> {});
            fixture.assertComesBackFrom(fixture.store);
            mapped.set(ValueLayout.JAVA_BYTE, 2, (byte) 3);
            fixture.snapshot();
            fixture.assertComesBackFrom(fixture.store);
        }
    }

    @Test
    void aFileThatChangedRecentlyIsReadAgainBecauseItsClockMayNotHaveTicked() throws IOException {
        assumeTrue(Files.getFileStore(directory).type().equals("ext4"), "needs ext4");
        Files.write(fixture.volume.resolve("db"), new byte[4 * MIB]);
        var readInPause = new AtomicLong();
        fixture.snapshot(
                () -> readInPause.set(-bytesRead()), () -> readInPause.addAndGet(bytesRead()));
        assertThat(readInPause.get()).isGreaterThanOrEqualTo(4 * MIB);
    }

    @Test
    void aSnapshotReadsOnlyChangedFilesAndStoresOnlyChangedPages() throws IOException {
        assumeTrue(
                List.of("ext4", "xfs", "btrfs").contains(Files.getFileStore(directory).type()),
                "needs a file system with reliable change times");
        Files.write(fixture.volume.resolve("cold"), randomBytes(16 * MIB, 1));
        Path hot = Files.write(fixture.volume.resolve("hot"), randomBytes(MIB / 4, 2));
        awaitSettled();
        fixture.snapshot();
        long stored = fixture.store.pages().addedBytes();
        flipByte(hot, 100_000);
        long read = bytesRead();
        fixture.snapshot();
        assertThat(bytesRead() - read).isLessThan(4 * MIB);
        assertThat(fixture.store.pages().addedBytes() - stored).isEqualTo(16 << 10);
        fixture.assertComesBackFrom(fixture.store);
    }

    @Test
    void aCopyOfAVolumeIsReadOnceWhateverItsChangeTimesSay() throws IOException {
        Files.write(fixture.volume.resolve("db"), new byte[16 * MIB]);
        awaitSettled();
        fixture.snapshot();
        long read = bytesRead();

        GenerationManifest manifest =
                fixture.snapshot(new WritePause.Copied(Instant.ofEpochSecond(7), true));

        assertThat(bytesRead() - read).isBetween(16L * MIB, 20L * MIB);
        assertThat(manifest.snapshotTime()).isEqualTo(Instant.ofEpochSecond(7));
        assertThat(manifest.applicationConsistent()).isTrue();
    }

    @Test
    void withReflinksThePauseReadsNoLargeFileAndLaterWritesStayOut() throws IOException {
        try (var _ =
                LoopFileSystem.mount(
                        LoopFileSystem.Kind.XFS, directory.resolve("image"), fixture.volume)) {
            Path file = Files.write(fixture.volume.resolve("db"), randomBytes(16 * MIB + 5, 1));
            shell(fixture.volume, "truncate -s 9M sparse; echo x >> sparse");
            var readInPause = new AtomicLong();
            fixture.snapshot(
                    () -> {
                        flipByte(file, 9);
                        readInPause.set(-bytesRead());
                    },
                    () -> {
                        readInPause.addAndGet(bytesRead());
                        flipByte(file, MIB);
                    });
            assertThat(readInPause.get()).isLessThan(MIB);
            fixture.restoreFrom(fixture.store);
            flipByte(file, MIB);
            assertThat(Files.mismatch(fixture.restored.resolve("db"), file)).isEqualTo(-1);
            fixture.snapshot();
            fixture.assertComesBackFrom(fixture.store);
        }
    }
}
