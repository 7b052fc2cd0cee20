package dev.portolan.control.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.control.raft.peer.TestPeerAuthority;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupFile;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Tests restoring one backup on each of three Atomix nodes. */
@Timeout(180)
@Tag("slow")
class RestoreToAtomixIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final TestPeerAuthority AUTHORITY = new TestPeerAuthority("CN=restored");

    @TempDir private Path directory;
    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    private Backup backup;

    @BeforeEach
    void createBackup() {
        Path file = directory.resolve("backup");
        try (LocalControlCluster old = start(LogEngine.EMBEDDED, 1)) {
            old.awaitReady(TIMEOUT);
            old.nodes().getFirst().store().write(Write.create(key("before"), Document.parse("{}")));
            BackupFile.write(file, old.nodes().getFirst().backupSource()::write);
        }
        backup = BackupFile.read(file);
    }

    @Test
    void allNodesServeTheBackupAndLaterWritesAcrossARestart() {
        restoreOn("node-1", "node-2", "node-3");
        try (LocalControlCluster cluster = start(LogEngine.ATOMIX, 3)) {
            assertAllHave(cluster, "before");
            cluster.nodes()
                    .getLast()
                    .store()
                    .write(Write.create(key("after"), Document.parse("{}")));
        }

        try (LocalControlCluster cluster = start(LogEngine.ATOMIX, 3)) {
            assertAllHave(cluster, "before");
            assertAllHave(cluster, "after");
            await().atMost(TIMEOUT).until(() -> cluster.leader().isPresent());
            assertThat(cluster.leader().orElseThrow().state().term().value())
                    .isGreaterThan(backup.state().term().value() + (1 << 20));
        }
        assertThat(fatalErrors).isEmpty();
    }

    @Test
    void stopsIfANodeWasNotRestored() {
        restoreOn("node-1", "node-2");

        try (LocalControlCluster _ = start(LogEngine.ATOMIX, 3)) {
            await().atMost(TIMEOUT).until(() -> !fatalErrors.isEmpty());
        }

        assertThat(fatalErrors.getFirst()).contains("restore the same backup on each");
    }

    private void restoreOn(String... nodes) {
        for (String node : nodes) {
            BackupRestorer.restoreToAtomix(
                    backup, directory.resolve(LogEngine.ATOMIX.name()).resolve(node));
        }
    }

    private static void assertAllHave(LocalControlCluster cluster, String name) {
        cluster.awaitReady(TIMEOUT);
        assertThat(cluster.nodes())
                .allSatisfy(node ->
                        assertThat(node.store().get(key(name), ReadConsistency.LINEARIZABLE))
                                .isPresent());
    }

    private LocalControlCluster start(LogEngine engine, int size) {
        return LocalControlCluster.start(
                size,
                directory.resolve(engine.name()),
                InstantSource.system(),
                (message, _) -> fatalErrors.add(message),
                options ->
                        options.withEngine(engine)
                                .withCredentials(
                                        AUTHORITY.sourceFor(
                                                options.cluster(), options.nodeId().value())));
    }

    private static ResourceKey key(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), name);
    }
}
