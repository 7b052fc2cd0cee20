package dev.portolan.control.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.snapshot.SnapshotDirectory;
import dev.portolan.control.store.state.CommandRequest;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RandomCommands;
import dev.portolan.control.store.state.RequestId;
import dev.portolan.control.store.state.RestoredState;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

class BackupFileTest {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int HEADER_BYTES = 28;
    private static final int CHUNK_HEADER_BYTES = 12;
    private static final Instant TAKEN_AT = Instant.parse("2026-03-01T12:00:00Z");

    @TempDir private Path directory;

    @Test
    void roundTripsStateAndMetadata() throws IOException {
        FederationState state = randomState(2000);
        Backup loaded = BackupFile.read(write(backup(state)));

        assertThat(SnapshotCodec.encode(loaded.state()))
                .isEqualTo(SnapshotCodec.encode(RestoredState.withoutOldVersions(state)));
        assertThat(loaded.metadata()).isEqualTo(backup(state).metadata());
        assertThat(loaded.metadata().possiblyUncommittedEntries()).isEqualTo(2);
        assertThat(loaded.objectsByType()).containsKeys("configmaps", "deployments.apps");
        assertThat(loaded.objectsByType().values().stream().mapToInt(Integer::intValue).sum())
                .isEqualTo(state.size());
    }

    @Test
    void reportsWhichChunkIsDamaged() throws IOException {
        Path file = write(backup(largeState(3)));
        byte[] intact = Files.readAllBytes(file);
        int chunks = (intact.length - HEADER_BYTES) / (CHUNK_BYTES + CHUNK_HEADER_BYTES) + 1;
        assertThat(chunks).isEqualTo(4);
        for (int chunk = 0; chunk < chunks; chunk++) {
            byte[] damaged = intact.clone();
            damaged[HEADER_BYTES + chunk * (CHUNK_BYTES + CHUNK_HEADER_BYTES) + 100] ^= 4;
            Files.write(file, damaged);

            assertThatThrownBy(() -> BackupFile.read(file))
                    .isInstanceOf(BackupException.class)
                    .hasMessageContaining(file + " is damaged in chunk " + chunk + " of 4")
                    .hasMessageContaining("use another copy of it, or another backup");
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.00001, 0.3, 0.5, 0.9999, 0.9999999})
    void rejectsTruncatedFile(double fraction) throws IOException {
        Path file = write(backup(largeState(2)));
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(intact, (int) (intact.length * fraction)));

        assertThatThrownBy(() -> BackupFile.read(file))
                .isInstanceOf(BackupException.class)
                .hasMessageStartingWith(file.toString());
    }

    @Test
    void explainsWhyFileIsNotABackup() throws IOException {
        Path text = Files.writeString(directory.resolve("notes.txt"), "x".repeat(1000));
        SnapshotDirectory.open(directory)
                .write(new LogIndex(5), target -> SnapshotCodec.write(randomState(10), target));

        assertThatThrownBy(() -> BackupFile.read(text))
                .hasMessageContaining("notes.txt has no valid snapshot header");
        assertThatThrownBy(() -> BackupFile.read(directory.resolve("state-5.snapshot")))
                .hasMessageContaining("is a node's own snapshot, not a backup")
                .hasMessageContaining("portolan backup create --data-dir");
        assertThatThrownBy(() -> BackupFile.read(directory.resolve("none")))
                .hasMessageContaining(directory.resolve("none") + " does not exist");
    }

    @Test
    void rejectsNewerFormatWithRemedy() {
        byte[] metadata = {'B', 0, 0, 0, 2};

        assertThatThrownBy(() -> BackupMetadata.read(new ByteArrayInputStream(metadata), directory))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("is a backup of format 2, this version reads 1")
                .hasMessageContaining("use the version that wrote it, or a newer one");
    }

    @Test
    void matchesGoldenFileOfFormat1() throws IOException {
        FederationState state = stateWithConfigMaps(1, "v");
        Path file = directory.resolve("golden");
        Files.write(file, HexFormat.of().parseHex(golden()));
        Backup loaded = BackupFile.read(file);
        ByteArrayOutputStream metadata = new ByteArrayOutputStream();
        backup(state).metadata().write(metadata);

        assertThat(loaded.metadata()).isEqualTo(backup(state).metadata());
        assertThat(SnapshotCodec.encode(loaded.state()))
                .isEqualTo(SnapshotCodec.encode(RestoredState.withoutOldVersions(state)));
        assertThat(golden()).contains(HexFormat.of().formatHex(metadata.toByteArray()));
    }

    @Test
    void writesAtomicallyAndNeverOverwrites() throws IOException {
        Backup backup = backup(randomState(100));
        Path file = directory.resolve("new");
        Files.writeString(directory.resolve("new.unfinished"), "left by an interrupted backup");

        assertThat(BackupFile.write(file, backup::write)).isEqualTo(backup.metadata());
        assertThat(BackupFile.verify(file)).isEqualTo(backup.metadata());
        assertThat(Files.getPosixFilePermissions(file))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThatThrownBy(() -> BackupFile.write(file, backup::write))
                .hasMessageContaining("new already exists and will not be overwritten");
        assertThatThrownBy(() ->
                        BackupFile.write(
                                directory.resolve("cut"),
                                target -> {
                                    target.write(Files.readAllBytes(file), 0, 2000);
                                }))
                .hasMessageContaining("has no valid snapshot trailer");
        assertThatThrownBy(() ->
                        BackupFile.write(
                                directory.resolve("full"),
                                target -> {
                                    target.write(1);
                                    throw new IOException("No space left on device");
                                }))
                .hasMessageContaining("full cannot be written (No space left on device)");
        assertThat(directory.toFile().list()).containsExactly("new");
    }

    private static Backup backup(FederationState state) {
        return new Backup(
                new BackupMetadata(
                        "portolan",
                        TAKEN_AT,
                        false,
                        new LogIndex(42),
                        new LogIndex(40),
                        state.revision(),
                        state.size()),
                state);
    }

    private Path write(Backup backup) throws IOException {
        Path file = directory.resolve("backup");
        try (var out = Files.newOutputStream(file)) {
            backup.write(out);
        }
        return file;
    }

    private static FederationState randomState(int steps) {
        Random random = new Random(1);
        FederationState state =
                FederationState.empty().apply(new StoreCommand.OpenSession("node-1")).next();
        for (int i = 1; i <= steps; i++) {
            state =
                    state.apply(
                                    new CommandRequest(
                                            new RequestId("node-1#1", i),
                                            RandomCommands.next(state, random)))
                            .next();
        }
        return state;
    }

    private static FederationState largeState(int megabytes) {
        return stateWithConfigMaps(megabytes, "x".repeat(1 << 20));
    }

    private static FederationState stateWithConfigMaps(int count, String value) {
        FederationState state = FederationState.empty();
        for (int i = 0; i < count; i++) {
            Document content = Document.parse("{\"data\": {\"v\": \"" + value + "\"}}");
            ResourceKey key =
                    new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), "c" + i);
            state =
                    state.apply(new StoreCommand.Transact(List.of(Write.create(key, content))))
                            .next();
        }
        return state;
    }

    private static String golden() throws IOException {
        try (InputStream in = BackupFileTest.class.getResourceAsStream("backup-1.hex")) {
            assertThat(in).as("the golden file").isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
        }
    }
}
