package dev.portolan.replication.generation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;

import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks that stored volume snapshots (generations) are durable, and that a corrupt one is moved
 * aside without affecting the others. The directory {@code e5-g2} holds snapshot 2, taken under the
 * fencing token (epoch) 5.
 */
class GenerationStoreTest {
    private static final GroupName GROUP = new GroupName(new Namespace("shop"), "orders", "data");
    private static final Epoch EPOCH = new Epoch(5);

    @TempDir Path directory;
    private Path root;
    private Path volume;

    @BeforeEach
    void createVolume() throws IOException {
        root = directory.resolve("agent/group");
        volume = Files.createDirectories(directory.resolve("volume"));
        Files.writeString(volume.resolve("db"), "content");
    }

    @Test
    void opensRemainingGenerationsWhenAManifestIsMissing() throws IOException {
        GenerationStore store = open();
        GenerationManifest first = takeSnapshot(store, 1);
        takeSnapshot(store, 2);
        Files.delete(root.resolve("e5-g2/manifest"));
        assertThat(open().newest()).contains(first);
        assertThat(directoryNames()).containsExactlyInAnyOrder("e5-g1", "damaged-e5-g2");
    }

    @Test
    void retainsOnlyTheLastQuarantinedGeneration() throws IOException {
        GenerationStore store = open();
        takeSnapshot(store, 1);
        takeSnapshot(store, 2);
        Files.writeString(root.resolve("e5-g2/manifest"), "no manifest at all, but long enough");
        GenerationStore reopened = open();
        reopened.quarantine(reopened.newest().orElseThrow());
        assertThat(reopened.newest()).isEmpty();
        assertThat(directoryNames()).containsExactly("damaged-e5-g1");
        assertThat(root.resolve("damaged-e5-g1/content/data/db")).hasContent("content");
    }

    @Test
    void committingAnIdenticalGenerationKeepsTheExistingFiles() throws IOException {
        GenerationStore store = open();
        takeSnapshot(store, 1);
        Path file = root.resolve("e5-g1/content/data/db");
        Object inode = Files.readAttributes(file, "unix:ino").get("ino");
        takeSnapshot(store, 1);
        assertThat(Files.readAttributes(file, "unix:ino").get("ino")).isEqualTo(inode);
        assertThat(directoryNames()).containsExactly("e5-g1");
    }

    @Test
    void syncsEveryFileAndItsAncestorDirectories() throws IOException {
        Files.createDirectories(volume.resolve("inner"));
        Files.writeString(volume.resolve("inner/wal"), "more");
        List<String> synced =
                syncedPaths(() -> {
                    takeSnapshot(open(), 1);
                });
        assertThat(synced)
                .anySatisfy(path -> assertThat(path).endsWith("content/data/db"))
                .anySatisfy(path -> assertThat(path).endsWith("content/data/inner/wal"))
                .anySatisfy(path -> assertThat(path).endsWith("content/data/inner"))
                .anySatisfy(path -> assertThat(path).endsWith("content/data"))
                .contains(
                        root.toString(),
                        directory.resolve("agent").toString(),
                        directory.toString());
    }

    private interface Action {
        void run() throws IOException;
    }

    /** Runs an action and returns the paths that it synced, according to Java Flight Recorder. */
    private List<String> syncedPaths(Action action) throws IOException {
        try (var recording = new Recording()) {
            recording.enable("jdk.FileForce").withThreshold(Duration.ZERO);
            recording.start();
            action.run();
            recording.stop();
            Path file = directory.resolve("recording.jfr");
            recording.dump(file);
            return RecordingFile.readAllEvents(file).stream()
                    .map((RecordedEvent event) -> event.getString("path"))
                    .toList();
        }
    }

    private GenerationStore open() {
        return GenerationStore.open(GROUP, root);
    }

    private GenerationManifest takeSnapshot(GenerationStore store, long number) {
        var id = new GenerationId(EPOCH, new Generation(number));
        try (StagedGeneration staged =
                store.stageSnapshot(
                        id, Map.of("data", volume), WritePause.stoppedAt(Instant.EPOCH))) {
            staged.commit();
            return staged.manifest();
        }
    }

    private List<String> directoryNames() throws IOException {
        try (Stream<Path> directories = Files.list(root)) {
            return directories.map(path -> path.getFileName().toString()).toList();
        }
    }
}
