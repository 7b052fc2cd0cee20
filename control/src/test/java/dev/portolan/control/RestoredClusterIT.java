package dev.portolan.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.backup.Backup;
import dev.portolan.control.backup.BackupException;
import dev.portolan.control.backup.BackupFile;
import dev.portolan.control.backup.BackupLabel;
import dev.portolan.control.log.LogIndex;
import dev.portolan.control.peer.TestAuthority;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.SnapshotCodec;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.awaitility.Awaitility;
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
 * Tests restoring a control cluster from a backup, and creating a backup from a stopped node's files.
 */
@Timeout(120)
class RestoredClusterIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final NodeAddress SELF =
            new NodeAddress(new NodeName("node-1"), "127.0.0.1", 7443);
    private static final int OBJECTS = 20;

    @TempDir private Path folder;

    @Test
    void beginsWithTheBackupAndGivesOutNothingTwice() throws IOException {
        Path file = folder.resolve("backup");
        StoredObject old;
        Term term;
        try (ControlNode node = start(folder.resolve("old"))) {
            fill(node);
            BackupFile.write(file, node.backups()::write);
            // This write is not in the backup, but clients may have seen its revision.
            node.store().write(List.of(Write.create(key("late"), number(1))));
            old = node.store().get(key("c0"), ReadLevel.LINEARIZABLE).orElseThrow();
            term = node.leadership().leading().orElseThrow();
        }
        restore(file, folder.resolve("new"));

        try (ControlNode node = start(folder.resolve("new"))) {
            assertThat(node.store().revision()).isEqualTo(new Revision(OBJECTS + (1 << 20)));
            assertThat(node.leadership().leading().orElseThrow()).isGreaterThan(term);
            assertThat(node.store().get(key("late"), ReadLevel.LINEARIZABLE)).isEmpty();
            assertThat(node.store().get(key("c0"), ReadLevel.LINEARIZABLE))
                    .hasValueSatisfying(now -> assertThat(now.content()).isEqualTo(old.content()));
            assertThat(node.store().write(Write.update(old.key(), number(7), old.revision())))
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
            node.store().write(List.of(Write.create(key("new"), number(1))));
        }
        try (ControlNode again = start(folder.resolve("new"))) {
            assertThat(again.store().get(key("new"), ReadLevel.LINEARIZABLE)).isPresent();
            assertThat(again.state().size()).isEqualTo(OBJECTS + 1);
        }
    }

    @Test
    void makesABackupOfWhatAStoppedNodeHas() {
        byte[] state;
        try (ControlNode node = start(folder.resolve("old"))) {
            fill(node);
            assertThatThrownBy(() -> StoppedNode.read(folder.resolve("old")))
                    .isInstanceOf(BackupException.class)
                    .hasMessageContaining("in use by another portoland");
            state = SnapshotCodec.encode(node.state());
        }
        StoppedNode.Left left = StoppedNode.read(folder.resolve("old"));

        assertThat(SnapshotCodec.encode(left.backup().state())).isEqualTo(state);
        assertThat(left.backup().label().cluster()).isEqualTo("local");
        assertThat(left.backup().label().complete()).isFalse();
        assertThat(left.damage()).isEmpty();
        try (ControlNode again = start(folder.resolve("old"))) {
            assertThat(again.state().size()).isEqualTo(OBJECTS);
        }
    }

    @Test
    void goesByTheNewestSnapshotAndTheEntriesBehindIt() {
        try (ControlNode node = start(folder.resolve("old"))) {
            fill(node);
            node.compact();
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> folder.resolve("old/snapshots").toFile().list().length > 0);
            node.store().write(List.of(Write.create(key("behind"), number(1))));
        }
        FederationState state = StoppedNode.read(folder.resolve("old")).backup().state();

        assertThat(state.size()).isEqualTo(OBJECTS + 1);
        assertThat(state.get(key("behind"))).isPresent();
    }

    @Test
    void readsADamagedLogUpToTheDamageAndSaysWhereThatIs() throws IOException {
        try (ControlNode node = start(folder.resolve("old"))) {
            fill(node);
        }
        Path log = folder.resolve("old/journal/1.log");
        byte[] bytes = Files.readAllBytes(log);
        byte[] wanted = "\"n\":\"12\"".getBytes(StandardCharsets.UTF_8);
        bytes[indexOf(bytes, wanted)] ^= 1;
        Files.write(log, bytes);
        assertThatThrownBy(() -> start(folder.resolve("old")))
                .hasMessageContaining("restore the newest backup");
        StoppedNode.Left left = StoppedNode.read(folder.resolve("old"));

        assertThat(left.backup().state().size()).isEqualTo(12);
        assertThat(left.damage())
                .hasValueSatisfying(words ->
                        assertThat(words).contains("ends at entry ", "has a wrong checksum"));
    }

    @Test
    void knowsNoMoreToBeConfirmedThanAMajorityHas() {
        LocalCluster cluster = threeNodes();
        for (int i = 0; i < 40; i++) {
            ControlNode writer = cluster.nodes().get(i % cluster.nodes().size());
            writer.store().write(List.of(Write.create(key("c" + i), number(i))));
            StoredObject seen =
                    writer.store().get(key("c" + i), ReadLevel.LINEARIZABLE).orElseThrow();
            writer.store().write(Write.update(seen.key(), number(i + 1), seen.revision()));
            if (i == 20) {
                cluster.stop(cluster.leader().orElseThrow().options().nodeId());
            }
        }
        cluster.close();
        List<BackupLabel> labels =
                Stream.of("node-1", "node-2", "node-3")
                        .map(name -> StoppedNode.read(folder.resolve("three").resolve(name)))
                        .map(left -> left.backup().label())
                        .sorted(Comparator.comparing(BackupLabel::index))
                        .toList();

        LogIndex majority = labels.get(1).index();
        assertThat(labels)
                .allSatisfy(label -> assertThat(label.confirmed()).isLessThanOrEqualTo(majority));
        assertThat(labels.getLast().unconfirmed()).as("entries not known to be committed").isBetween(1L, 3L);
        assertThat(labels.getFirst().objects()).as("objects on the node that was stopped early").isLessThan(40);
        assertThat(labels.getLast().objects()).isEqualTo(40);
    }

    @Test
    void refusesADirectoryThatHoldsSomething() throws IOException {
        Path file = folder.resolve("backup");
        try (ControlNode node = start(folder.resolve("old"))) {
            fill(node);
            BackupFile.write(file, node.backups()::write);
        }
        Files.createDirectories(folder.resolve("empty"));
        Files.createDirectories(folder.resolve("new.unfinished/left/by/a/crash"));
        restore(file, folder.resolve("empty"));
        restore(file, folder.resolve("new"));

        assertThatThrownBy(() -> restore(file, folder.resolve("old")))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("old is not empty")
                .hasMessageContaining("move this directory away");
        assertThatThrownBy(() -> StoppedNode.read(folder.resolve("none")))
                .hasMessageContaining("has no journal of a control node in it");
        assertThat(folder.resolve("none")).doesNotExist();
        assertThat(folder.resolve("new.unfinished")).doesNotExist();
    }

    private LocalCluster threeNodes() {
        TestAuthority authority = new TestAuthority("CN=restored");
        LocalCluster cluster =
                LocalCluster.start(
                        3,
                        folder.resolve("three"),
                        InstantSource.system(),
                        (what, cause) -> {
                            throw new AssertionError(what, cause);
                        },
                        options ->
                                options.withCredentials(
                                        authority.of(options.cluster(), options.nodeId().value())));
        cluster.awaitReady(PATIENCE);
        Awaitility.await().atMost(PATIENCE).until(() -> cluster.leader().isPresent());
        return cluster;
    }

    private static int indexOf(byte[] bytes, byte[] wanted) {
        for (int i = 0; i < bytes.length - wanted.length; i++) {
            if (Arrays.equals(bytes, i, i + wanted.length, wanted, 0, wanted.length)) {
                return i;
            }
        }
        throw new AssertionError("byte pattern not found");
    }

    private static void restore(Path file, Path directory) {
        Backup backup = BackupFile.read(file);
        FirstNode.restore(backup, Duration.ZERO, directory, SELF, new Random(1));
    }

    private static void fill(ControlNode node) {
        for (int i = 0; i < OBJECTS; i++) {
            node.store().write(List.of(Write.create(key("c" + i), number(i))));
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
                        (what, cause) -> {
                            throw new AssertionError(what, cause);
                        });
        node.awaitReady(PATIENCE);
        Awaitility.await().atMost(PATIENCE).until(() -> node.leadership().leading().isPresent());
        return node;
    }

    private static Document number(int number) {
        return Document.parse("{\"data\": {\"n\": \"" + number + "\"}}");
    }

    private static ResourceKey key(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), name);
    }
}
