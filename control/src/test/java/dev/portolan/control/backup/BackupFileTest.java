package dev.portolan.control.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.log.LogIndex;
import dev.portolan.control.snapshot.SnapshotFiles;
import dev.portolan.control.state.Command;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.RandomCommands;
import dev.portolan.control.state.Request;
import dev.portolan.control.state.RequestId;
import dev.portolan.control.state.Restored;
import dev.portolan.control.state.SnapshotCodec;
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
    private static final int CHUNK = 1 << 20;
    private static final int HEADER = 28;
    private static final int CHUNK_HEADER = 12;
    private static final Instant TAKEN = Instant.parse("2026-03-01T12:00:00Z");

    @TempDir private Path folder;

    @Test
    void readsBackAStateWithEverythingInIt() throws IOException {
        FederationState state = busy(2000);
        Backup read = BackupFile.read(write(backup(state)));

        assertThat(SnapshotCodec.encode(read.state()))
                .isEqualTo(SnapshotCodec.encode(Restored.withoutOldVersions(state)));
        assertThat(read.label()).isEqualTo(backup(state).label());
        assertThat(read.label().unconfirmed()).isEqualTo(2);
        assertThat(read.objectsByType()).containsKeys("configmaps", "deployments.apps");
        assertThat(read.objectsByType().values().stream().mapToInt(Integer::intValue).sum())
                .isEqualTo(state.size());
    }

    @Test
    void findsDamageInEveryChunkAndSaysWhichItIs() throws IOException {
        Path file = write(backup(large(3)));
        byte[] whole = Files.readAllBytes(file);
        int chunks = (whole.length - HEADER) / (CHUNK + CHUNK_HEADER) + 1;
        assertThat(chunks).isEqualTo(4);
        for (int chunk = 0; chunk < chunks; chunk++) {
            byte[] damaged = whole.clone();
            damaged[HEADER + chunk * (CHUNK + CHUNK_HEADER) + 100] ^= 4;
            Files.write(file, damaged);

            assertThatThrownBy(() -> BackupFile.read(file))
                    .isInstanceOf(BackupException.class)
                    .hasMessageContaining(file + " is damaged in chunk " + chunk + " of 4")
                    .hasMessageContaining("use another copy of it, or another backup");
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.00001, 0.3, 0.5, 0.9999, 0.9999999})
    void refusesAFileThatEndsEarly(double part) throws IOException {
        Path file = write(backup(large(2)));
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, (int) (whole.length * part)));

        assertThatThrownBy(() -> BackupFile.read(file))
                .isInstanceOf(BackupException.class)
                .hasMessageStartingWith(file.toString());
    }

    @Test
    void saysWhatAFileIsThatIsNoBackup() throws IOException {
        Path text = Files.writeString(folder.resolve("notes.txt"), "x".repeat(1000));
        SnapshotFiles.in(folder)
                .write(new LogIndex(5), target -> SnapshotCodec.write(busy(10), target));

        assertThatThrownBy(() -> BackupFile.read(text))
                .hasMessageContaining("notes.txt has no valid snapshot header");
        assertThatThrownBy(() -> BackupFile.read(folder.resolve("state-5.snapshot")))
                .hasMessageContaining("is a node's own snapshot, not a backup")
                .hasMessageContaining("portolan backup create --data-dir");
        assertThatThrownBy(() -> BackupFile.read(folder.resolve("none")))
                .hasMessageContaining(folder.resolve("none") + " does not exist");
    }

    @Test
    void refusesANewerFormatAndSaysWhatToDo() {
        byte[] label = {'B', 0, 0, 0, 2};

        assertThatThrownBy(() -> BackupLabel.read(new ByteArrayInputStream(label), folder))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("is a backup of format 2, this version reads 1")
                .hasMessageContaining("use the version that wrote it, or a newer one");
    }

    @Test
    void readsTheGoldenFileOfFormat1AndWritesItsLabel() throws IOException {
        FederationState state = withMaps(1, "v");
        Path file = folder.resolve("golden");
        Files.write(file, HexFormat.of().parseHex(golden()));
        Backup read = BackupFile.read(file);
        ByteArrayOutputStream label = new ByteArrayOutputStream();
        backup(state).label().write(label);

        assertThat(read.label()).isEqualTo(backup(state).label());
        assertThat(SnapshotCodec.encode(read.state())).isEqualTo(SnapshotCodec.encode(state));
        assertThat(golden()).contains(HexFormat.of().formatHex(label.toByteArray()));
    }

    @Test
    void aFileIsWholeOrNotThere() throws IOException {
        Backup backup = backup(busy(100));
        Path file = folder.resolve("new");
        Files.writeString(folder.resolve("new.unfinished"), "left by an interrupted backup");

        assertThat(BackupFile.write(file, backup::write)).isEqualTo(backup.label());
        assertThat(BackupFile.check(file)).isEqualTo(backup.label());
        assertThat(Files.getPosixFilePermissions(file))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThatThrownBy(() -> BackupFile.write(file, backup::write))
                .hasMessageContaining("new already exists and will not be overwritten");
        assertThatThrownBy(() ->
                        BackupFile.write(
                                folder.resolve("cut"),
                                target -> {
                                    target.write(Files.readAllBytes(file), 0, 2000);
                                }))
                .hasMessageContaining("has no valid snapshot trailer");
        assertThatThrownBy(() ->
                        BackupFile.write(
                                folder.resolve("full"),
                                target -> {
                                    target.write(1);
                                    throw new IOException("No space left on device");
                                }))
                .hasMessageContaining("full cannot be written (No space left on device)");
        assertThat(folder.toFile().list()).containsExactly("new");
    }

    private static Backup backup(FederationState state) {
        return new Backup(
                new BackupLabel(
                        "portolan",
                        TAKEN,
                        false,
                        new LogIndex(42),
                        new LogIndex(40),
                        state.revision(),
                        state.size()),
                state);
    }

    private Path write(Backup backup) throws IOException {
        Path file = folder.resolve("backup");
        try (var out = Files.newOutputStream(file)) {
            backup.write(out);
        }
        return file;
    }

    private static FederationState busy(int steps) {
        Random random = new Random(1);
        FederationState state = FederationState.empty();
        for (int i = 1; i <= steps; i++) {
            state =
                    state.apply(
                                    new Request(
                                            new RequestId("node-1/a", i),
                                            RandomCommands.next(state, random)))
                            .next();
        }
        return state;
    }

    private static FederationState large(int megabytes) {
        return withMaps(megabytes, "x".repeat(1 << 20));
    }

    private static FederationState withMaps(int count, String value) {
        FederationState state = FederationState.empty();
        for (int i = 0; i < count; i++) {
            Document content = Document.parse("{\"data\": {\"v\": \"" + value + "\"}}");
            ResourceKey key =
                    new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), "c" + i);
            state = state.apply(new Command.Transact(List.of(Write.create(key, content)))).next();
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
