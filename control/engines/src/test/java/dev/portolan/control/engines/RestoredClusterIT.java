package dev.portolan.control.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.raft.peer.TestPeerAuthority;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupException;
import dev.portolan.control.store.backup.BackupFile;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Tests restoring a control cluster from a backup, and creating a backup from a stopped node's
 * files.
 *
 * <p>A restore raises the revision and the term by at least 2^20, so that values seen after the
 * backup are not issued again. A stopped node's log may end in uncommitted entries, so its backup
 * records a lower bound for the commit index.
 */
@Timeout(120)
@Tag("slow")
class RestoredClusterIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final NodeAddress SELF =
            new NodeAddress(new NodeName("node-1"), "127.0.0.1", 7443);
    private static final int OBJECTS = 20;

    @TempDir private Path directory;

    @Test
    void restoresBackupWithoutReusingRevisionsOrTerms() throws IOException {
        Path file = directory.resolve("backup");
        StoredObject old;
        Term term;
        try (ControlNode node = start(directory.resolve("old"))) {
            createObjects(node);
            BackupFile.write(file, node.backupSource()::write);
            // This write is not in the backup, but clients may have seen its revision.
            node.store().write(List.of(Write.create(key("late"), configMapWith(1))));
            old = node.store().get(key("c0"), ReadConsistency.LINEARIZABLE).orElseThrow();
            term = node.leadership().leaderTerm().orElseThrow();
        }
        restore(file, directory.resolve("new"));

        try (ControlNode node = start(directory.resolve("new"))) {
            assertThat(node.store().revision()).isEqualTo(new Revision(OBJECTS + (1 << 20)));
            assertThat(node.leadership().leaderTerm().orElseThrow()).isGreaterThan(term);
            assertThat(node.store().get(key("late"), ReadConsistency.LINEARIZABLE)).isEmpty();
            assertThat(node.store().get(key("c0"), ReadConsistency.LINEARIZABLE))
                    .hasValueSatisfying(
                            restored -> assertThat(restored.content()).isEqualTo(old.content()));
            assertThat(
                            node.store()
                                    .write(
                                            Write.update(
                                                    old.key(), configMapWith(7), old.revision())))
                    .isInstanceOf(WriteOutcome.Conflict.class);
            assertThatThrownBy(() ->
                            node.store()
                                    .listAt(
                                            ResourceType.CONFIG_MAPS,
                                            Namespace.NONE,
                                            old.revision()))
                    .isInstanceOfSatisfying(
                            StoreException.class,
                            e -> assertThat(e.reason()).isEqualTo(StoreException.Reason.EXPIRED));
            node.store().write(List.of(Write.create(key("new"), configMapWith(1))));
        }
        try (ControlNode restarted = start(directory.resolve("new"))) {
            assertThat(restarted.store().get(key("new"), ReadConsistency.LINEARIZABLE)).isPresent();
            assertThat(restarted.state().size()).isEqualTo(OBJECTS + 1);
        }
    }

    @Test
    void createsBackupFromStoppedNode() {
        byte[] state;
        try (ControlNode node = start(directory.resolve("old"))) {
            createObjects(node);
            assertThatThrownBy(() -> OfflineBackup.read(directory.resolve("old")))
                    .isInstanceOf(BackupException.class)
                    .hasMessageContaining("in use by another node");
            state = SnapshotCodec.encode(node.state());
        }
        OfflineBackup.Recovered recovered = OfflineBackup.read(directory.resolve("old"));

        assertThat(SnapshotCodec.encode(recovered.backup().state())).isEqualTo(state);
        assertThat(recovered.backup().metadata().cluster()).isEqualTo("local");
        assertThat(recovered.backup().metadata().complete()).isFalse();
        assertThat(recovered.damage()).isEmpty();
        try (ControlNode restarted = start(directory.resolve("old"))) {
            assertThat(restarted.state().size()).isEqualTo(OBJECTS);
        }
    }

    @Test
    void offlineBackupReplaysLogAfterNewestSnapshot() {
        try (ControlNode node = start(directory.resolve("old"))) {
            createObjects(node);
            node.compact();
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> directory.resolve("old/snapshots").toFile().list().length > 0);
            node.store().write(List.of(Write.create(key("behind"), configMapWith(1))));
        }
        FederationState state = OfflineBackup.read(directory.resolve("old")).backup().state();

        assertThat(state.size()).isEqualTo(OBJECTS + 1);
        assertThat(state.get(key("behind"))).isPresent();
    }

    @Test
    void offlineBackupStopsAtCorruptEntryAndReportsIt() throws IOException {
        try (ControlNode node = start(directory.resolve("old"))) {
            createObjects(node);
        }
        Path log = directory.resolve("old/journal/1.log");
        byte[] bytes = Files.readAllBytes(log);
        byte[] pattern = "\"n\":\"12\"".getBytes(StandardCharsets.UTF_8);
        bytes[indexOf(bytes, pattern)] ^= 1;
        Files.write(log, bytes);
        assertThatThrownBy(() -> start(directory.resolve("old")))
                .hasMessageContaining("restore the newest backup");
        OfflineBackup.Recovered recovered = OfflineBackup.read(directory.resolve("old"));

        assertThat(recovered.backup().state().size()).isEqualTo(12);
        assertThat(recovered.damage())
                .hasValueSatisfying(description ->
                        assertThat(description).contains("ends at entry ", "has a wrong checksum"));
    }

    @Test
    void inferredCommitIndexNeverExceedsMajorityIndex() {
        LocalControlCluster cluster = startThreeNodes();
        for (int i = 0; i < 40; i++) {
            ControlNode writer = cluster.nodes().get(i % cluster.nodes().size());
            writer.store().write(List.of(Write.create(key("c" + i), configMapWith(i))));
            StoredObject stored =
                    writer.store().get(key("c" + i), ReadConsistency.LINEARIZABLE).orElseThrow();
            writer.store()
                    .write(Write.update(stored.key(), configMapWith(i + 1), stored.revision()));
            if (i == 20) {
                cluster.stop(cluster.leader().orElseThrow().options().nodeId());
            }
        }
        cluster.close();
        List<BackupMetadata> backups =
                Stream.of("node-1", "node-2", "node-3")
                        .map(name -> OfflineBackup.read(directory.resolve("three").resolve(name)))
                        .map(recovered -> recovered.backup().metadata())
                        .sorted(Comparator.comparing(BackupMetadata::index))
                        .toList();

        LogIndex majority = backups.get(1).index();
        assertThat(backups)
                .allSatisfy(metadata ->
                        assertThat(metadata.committedIndex()).isLessThanOrEqualTo(majority));
        assertThat(backups.getLast().possiblyUncommittedEntries())
                .as("entries not known to be committed")
                .isBetween(1L, 3L);
        assertThat(backups.getFirst().objectCount())
                .as("objects on the node that was stopped early")
                .isLessThan(40);
        assertThat(backups.getLast().objectCount()).isEqualTo(40);
    }

    @Test
    void refusesToRestoreIntoNonEmptyDirectory() throws IOException {
        Path file = directory.resolve("backup");
        try (ControlNode node = start(directory.resolve("old"))) {
            createObjects(node);
            BackupFile.write(file, node.backupSource()::write);
        }
        Files.createDirectories(directory.resolve("empty"));
        Files.createDirectories(directory.resolve("new.unfinished/left/by/a/crash"));
        restore(file, directory.resolve("empty"));
        restore(file, directory.resolve("new"));

        assertThatThrownBy(() -> restore(file, directory.resolve("old")))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("old is not empty")
                .hasMessageContaining("move this directory away");
        assertThatThrownBy(() -> OfflineBackup.read(directory.resolve("none")))
                .hasMessageContaining("has no journal of a control node in it");
        assertThat(directory.resolve("none")).doesNotExist();
        assertThat(directory.resolve("new.unfinished")).doesNotExist();
    }

    private LocalControlCluster startThreeNodes() {
        TestPeerAuthority authority = new TestPeerAuthority("CN=restored");
        LocalControlCluster cluster =
                LocalControlCluster.start(
                        3,
                        directory.resolve("three"),
                        InstantSource.system(),
                        (message, cause) -> {
                            throw new AssertionError(message, cause);
                        },
                        options ->
                                options.withCredentials(
                                        authority.sourceFor(
                                                options.cluster(), options.nodeId().value())));
        cluster.awaitReady(TIMEOUT);
        Awaitility.await().atMost(TIMEOUT).until(() -> cluster.leader().isPresent());
        return cluster;
    }

    private static int indexOf(byte[] bytes, byte[] pattern) {
        for (int i = 0; i < bytes.length - pattern.length; i++) {
            if (Arrays.equals(bytes, i, i + pattern.length, pattern, 0, pattern.length)) {
                return i;
            }
        }
        throw new AssertionError("byte pattern not found");
    }

    private static void restore(Path file, Path directory) {
        Backup backup = BackupFile.read(file);
        BackupRestorer.restore(backup, Duration.ZERO, directory, SELF, new Random(1));
    }

    private static void createObjects(ControlNode node) {
        for (int i = 0; i < OBJECTS; i++) {
            node.store().write(List.of(Write.create(key("c" + i), configMapWith(i))));
        }
    }

    private static ControlNode start(Path directory) {
        ControlNode node =
                ControlNode.start(
                        ControlOptions.of(
                                "local",
                                SELF.node(),
                                List.of(SELF),
                                directory,
                                InstantSource.system()),
                        (message, cause) -> {
                            throw new AssertionError(message, cause);
                        });
        node.awaitReady(TIMEOUT);
        Awaitility.await().atMost(TIMEOUT).until(() -> node.leadership().leaderTerm().isPresent());
        return node;
    }

    private static Document configMapWith(int number) {
        return Document.parse("{\"data\": {\"n\": \"" + number + "\"}}");
    }

    private static ResourceKey key(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), name);
    }
}
