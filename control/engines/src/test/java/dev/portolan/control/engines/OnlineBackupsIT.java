package dev.portolan.control.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.raft.peer.TestPeerAuthority;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupFile;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests backups of running nodes under concurrent writes. */
@Timeout(120)
@Tag("slow")
class OnlineBackupsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final TestPeerAuthority AUTHORITY = new TestPeerAuthority("CN=backups");

    @TempDir private Path directory;
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicBoolean stopWriting = new AtomicBoolean();

    @Test
    void backupIsConsistentUnderConcurrentWrites() throws Exception {
        try (LocalControlCluster cluster = start(1)) {
            ControlNode node = cluster.nodes().getFirst();
            for (String name : List.of("first", "second", "left", "right")) {
                node.store().write(List.of(Write.create(key(name), configMapWith(0))));
            }
            Thread writer = Thread.ofVirtual().start(() -> writeUntilStopped(node));
            for (int i = 0; i < 10; i++) {
                int before = acknowledged.get();
                Awaitility.await().atMost(TIMEOUT).until(() -> acknowledged.get() > before + 5);
                int lastAcknowledged = acknowledged.get();
                FederationState backedUp = backup(node, "backup-" + i);

                int first = numberOf(backedUp, "first");
                assertThat(first)
                        .as("value acknowledged before the backup started")
                        .isGreaterThanOrEqualTo(lastAcknowledged);
                assertThat(numberOf(backedUp, "second")).isBetween(first - 1, first);
                assertThat(numberOf(backedUp, "left")).isEqualTo(numberOf(backedUp, "right"));
            }
            stopWriting.set(true);
            assertThat(writer.join(TIMEOUT)).isTrue();
        }
    }

    @Test
    void backupFromAnyNodeIsLinearizableAndNeedsQuorum() {
        try (LocalControlCluster cluster = start(3)) {
            for (int i = 0; i < 30; i++) {
                ControlNode writerNode = cluster.nodes().get(i % 3);
                writerNode.store().write(List.of(Write.create(key("c" + i), configMapWith(i))));
                FederationState backedUp = backup(cluster.nodes().get((i + 1) % 3), "backup-" + i);

                assertThat(numberOf(backedUp, "c" + i)).isEqualTo(i);
            }
            cluster.stop(cluster.nodes().getFirst().options().nodeId());
            cluster.stop(cluster.nodes().getFirst().options().nodeId());
            ControlNode survivor = cluster.nodes().getFirst();
            ByteArrayOutputStream output = new ByteArrayOutputStream();

            assertThatThrownBy(() -> survivor.backupSource().write(output))
                    .isInstanceOfSatisfying(
                            StoreException.class,
                            e ->
                                    assertThat(e.reason())
                                            .isEqualTo(StoreException.Reason.UNAVAILABLE));
            assertThat(output.size()).isZero();
        }
    }

    /**
     * Updates "first" and then "second" to test ordering, and "left" and "right" in one transaction
     * to test atomicity.
     */
    private void writeUntilStopped(ControlNode node) {
        for (int i = 1; !stopWriting.get(); i++) {
            update(node, i, "first");
            acknowledged.set(i);
            update(node, i, "second");
            update(node, i, "left", "right");
        }
    }

    private static void update(ControlNode node, int number, String... names) {
        node.store()
                .write(
                        List.of(names).stream()
                                .<Write>map(name ->
                                        new Write.Update(
                                                key(name), configMapWith(number), Optional.empty()))
                                .toList());
    }

    private FederationState backup(ControlNode node, String name) {
        Path file = directory.resolve(name);
        BackupMetadata metadata = BackupFile.write(file, node.backupSource()::write);
        Backup loaded = BackupFile.read(file);

        assertThat(metadata.complete()).isTrue();
        assertThat(metadata.possiblyUncommittedEntries()).isZero();
        assertThat(metadata.cluster()).isEqualTo("local");
        return loaded.state();
    }

    private LocalControlCluster start(int size) {
        LocalControlCluster cluster =
                LocalControlCluster.start(
                        size,
                        directory.resolve("nodes"),
                        InstantSource.system(),
                        (message, cause) -> {
                            throw new AssertionError(message, cause);
                        },
                        options ->
                                options.withCredentials(
                                        AUTHORITY.sourceFor(
                                                options.cluster(), options.nodeId().value())));
        cluster.awaitReady(TIMEOUT);
        return cluster;
    }

    private static int numberOf(FederationState state, String name) {
        return state.get(key(name)).orElseThrow().content().at("data", "n").asInt();
    }

    private static Document configMapWith(int number) {
        return Document.parse("{\"data\": {\"n\": \"" + number + "\"}}");
    }

    private static ResourceKey key(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), name);
    }
}
