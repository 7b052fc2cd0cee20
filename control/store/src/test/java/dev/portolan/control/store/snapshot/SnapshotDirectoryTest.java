package dev.portolan.control.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.raft.disk.DiskFile;
import dev.portolan.control.raft.disk.MemoryDisk;
import dev.portolan.control.store.log.LogIndex;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import java.util.zip.CRC32C;

class SnapshotDirectoryTest {
    private static final int CHUNK_BYTES = 16;
    private static final LogIndex INDEX_5 = new LogIndex(5);
    private static final LogIndex INDEX_9 = new LogIndex(9);

    private final MemoryDisk disk = new MemoryDisk();
    private final SnapshotDirectory files = new SnapshotDirectory(disk, CHUNK_BYTES);

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, CHUNK_BYTES + 1, 3 * CHUNK_BYTES, 100})
    void roundTripsContentOfAnyLength(int length) {
        byte[] content = randomBytes(length);
        write(files, INDEX_5, content);

        assertThat(files.read(INDEX_5, SnapshotDirectoryTest::readAll)).isEqualTo(content);
        assertThat(files.newestManifest(INDEX_5).orElseThrow().bytes()).isEqualTo(length);
    }

    @Test
    void reopensSnapshotsOnRealFileSystem(@TempDir Path directory) {
        byte[] content = randomBytes(3_000_000);
        write(SnapshotDirectory.open(directory.resolve("snapshots")), INDEX_5, content);
        SnapshotDirectory reopened = SnapshotDirectory.open(directory.resolve("snapshots"));

        assertThat(reopened.indexes()).containsExactly(INDEX_5);
        assertThat(reopened.newestManifest(INDEX_5).orElseThrow().chunks()).isEqualTo(3);
        assertThat(reopened.read(INDEX_5, SnapshotDirectoryTest::readAll)).isEqualTo(content);
    }

    @Test
    void createsDirectoriesWithOwnerOnlyPermissions(@TempDir Path directory) throws IOException {
        Path created = directory.resolve("data/snapshots");
        SnapshotDirectory.open(created);

        for (Path path = created; !path.equals(directory); path = path.getParent()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                    .as(path.toString())
                    .isEqualTo("rwx------");
        }
    }

    @Test
    void detectsAndLocatesEveryFlippedBit() {
        write(files, INDEX_5, randomBytes(2 * CHUNK_BYTES + 3));
        int size = disk.content("state-5.snapshot").length;
        int framedChunkBytes = CHUNK_BYTES + SnapshotFormat.CHUNK_HEADER_BYTES;
        for (int bit = 0; bit < size * 8; bit++) {
            disk.flipBit("state-5.snapshot", bit);
            int offset = bit / 8 - SnapshotFormat.HEADER_BYTES;
            boolean inChunk = offset >= 0 && bit / 8 < size - SnapshotFormat.TRAILER_BYTES;

            assertThatThrownBy(() -> files.read(INDEX_5, SnapshotDirectoryTest::readAll))
                    .as("bit %d", bit)
                    .isInstanceOf(SnapshotException.class)
                    .hasMessageContaining("memory/state-5.snapshot")
                    .hasMessageContaining(
                            inChunk ? "chunk " + offset / framedChunkBytes + " of 3" : "");
            disk.flipBit("state-5.snapshot", bit);
        }
        assertThat(files.read(INDEX_5, SnapshotDirectoryTest::readAll))
                .hasSize(2 * CHUNK_BYTES + 3);
    }

    @Test
    void damageErrorIncludesRemedy() {
        write(files, INDEX_5, randomBytes(40));
        disk.flipBit("state-5.snapshot", 8 * (SnapshotFormat.HEADER_BYTES + 20));

        assertThatThrownBy(() -> files.read(INDEX_5, SnapshotDirectoryTest::readAll))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("remove this node from the control cluster")
                .hasMessageContaining("empty data directory");
    }

    @Test
    void rejectsUnknownFormat() throws IOException {
        byte[] file = golden();
        file[SnapshotFormat.HEADER_BYTES - 17] = 2;
        ByteBuffer header = ByteBuffer.wrap(file, 0, SnapshotFormat.HEADER_BYTES - 4);
        CRC32C crc = new CRC32C();
        crc.update(header);
        ByteBuffer.wrap(file).putInt(SnapshotFormat.HEADER_BYTES - 4, (int) crc.getValue());
        writeRawFile(file);

        assertThatThrownBy(() ->
                        new SnapshotDirectory(disk, CHUNK_BYTES)
                                .read(INDEX_5, SnapshotDirectoryTest::readAll))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("has format 2, this version reads 1");
    }

    @Test
    void readsAndWritesTheGoldenFileOfFormat1() throws IOException {
        writeRawFile(golden());

        assertThat(
                        new SnapshotDirectory(disk, CHUNK_BYTES)
                                .read(INDEX_5, SnapshotDirectoryTest::readAll))
                .isEqualTo(randomBytes(40));
        MemoryDisk other = new MemoryDisk();
        write(new SnapshotDirectory(other, CHUNK_BYTES), INDEX_5, randomBytes(40));
        assertThat(other.content("state-5.snapshot")).isEqualTo(golden());
    }

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void powerFailureAtAnyStepLeavesIntactSnapshot(long seed) {
        Random random = new Random(seed);
        byte[] older = randomBytes(50);
        byte[] newer = randomBytes(70);
        MemoryDisk dryRunDisk = new MemoryDisk();
        writeBoth(dryRunDisk, older, newer, Integer.MAX_VALUE);
        for (int crashStep = stepsToWrite(older);
                crashStep <= dryRunDisk.operationCount();
                crashStep++) {
            MemoryDisk crashingDisk = new MemoryDisk();
            writeBoth(crashingDisk, older, newer, crashStep);
            SnapshotDirectory restarted =
                    new SnapshotDirectory(crashingDisk.afterPowerLoss(random), CHUNK_BYTES);
            Optional<SnapshotManifest> newest = restarted.newestManifest(INDEX_5);

            assertThat(newest)
                    .as("seed %d, power failure after step %d", seed, crashStep)
                    .isPresent();
            for (LogIndex index : restarted.indexes()) {
                assertThat(restarted.read(index, SnapshotDirectoryTest::readAll))
                        .as("seed %d, power failure after step %d", seed, crashStep)
                        .isEqualTo(index.equals(INDEX_5) ? older : newer);
            }
            write(restarted, INDEX_9, newer);
            assertThat(restarted.read(INDEX_9, SnapshotDirectoryTest::readAll)).isEqualTo(newer);
        }
    }

    @Test
    void failedWriteLeavesNoFile() {
        assertThatThrownBy(() ->
                        files.write(
                                INDEX_5,
                                target -> {
                                    target.write(randomBytes(100));
                                    throw new IOException("no space left on device");
                                }))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("no space left on device")
                .hasMessageContaining("free up space");
        assertThat(disk.listFiles()).isEmpty();
        assertThat(files.indexes()).isEmpty();
    }

    @Test
    void deletesOldSnapshotsOnlyIfNewerOneExists() {
        write(files, INDEX_5, randomBytes(1));
        assertThatThrownBy(() -> files.removeBefore(INDEX_9))
                .isInstanceOf(IllegalStateException.class);
        write(files, INDEX_9, randomBytes(1));
        files.removeBefore(INDEX_9);

        assertThat(files.indexes()).containsExactly(INDEX_9);
        assertThat(disk.listFiles()).containsExactly("state-9.snapshot");
    }

    @Test
    void onlyTheOwnerRemovesIncompleteFiles(@TempDir Path directory) throws IOException {
        Path incomplete = Files.createFile(directory.resolve("state-5.snapshot.unfinished"));

        assertThat(SnapshotDirectory.inspect(directory).indexes()).isEmpty();
        assertThat(incomplete).exists();

        assertThat(SnapshotDirectory.open(directory).indexes()).isEmpty();
        assertThat(incomplete).doesNotExist();
    }

    private static int stepsToWrite(byte[] content) {
        MemoryDisk scratchDisk = new MemoryDisk();
        write(new SnapshotDirectory(scratchDisk, CHUNK_BYTES), INDEX_5, content);
        return scratchDisk.operationCount();
    }

    private static void writeBoth(MemoryDisk disk, byte[] older, byte[] newer, int crashStep) {
        disk.losePowerAfter(crashStep);
        try {
            SnapshotDirectory files = new SnapshotDirectory(disk, CHUNK_BYTES);
            write(files, INDEX_5, older);
            write(files, INDEX_9, newer);
            files.removeBefore(INDEX_9);
        } catch (MemoryDisk.PowerLossException e) {
            assertThat(disk.operationCount()).isEqualTo(crashStep);
        }
    }

    private void writeRawFile(byte[] file) {
        try (DiskFile target = disk.create("state-5.snapshot")) {
            target.write(ByteBuffer.wrap(file), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] golden() throws IOException {
        try (InputStream in = SnapshotDirectoryTest.class.getResourceAsStream("file-1.hex")) {
            assertThat(in).as("the golden file").isNotNull();
            return HexFormat.of()
                    .parseHex(new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip());
        }
    }

    static void write(SnapshotDirectory files, LogIndex index, byte[] content) {
        files.write(index, target -> target.write(content));
    }

    static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    static byte[] readAll(InputStream in) {
        try {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
