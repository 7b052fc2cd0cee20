package dev.portolan.control.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.raft.peer.TestPeerAuthority;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Tests snapshots and log compaction on real nodes. */
@Tag("slow")
class SnapshotsIT {
    private static final TestPeerAuthority AUTHORITY = new TestPeerAuthority("CN=snapshots");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int KEYS = 4;
    private static final int WRITES = 64;
    private static final String MEGABYTE = "x".repeat(1 << 20);
    private static final NodeName NODE_1 = new NodeName("node-1");
    private static final NodeName NODE_3 = new NodeName("node-3");

    @TempDir private Path directory;
    private final List<Throwable> fatalErrors = new CopyOnWriteArrayList<>();

    @Test
    void restartsFromSnapshotAndRefusesDamagedOne() throws IOException {
        try (LocalControlCluster cluster = start(1)) {
            cluster.awaitReady(TIMEOUT);
            ControlNode node = cluster.nodes().getFirst();
            write(node);
            compact(node);
            byte[] before = SnapshotCodec.encode(node.state());
            cluster.stop(NODE_1);
            ControlNode restarted = cluster.start(NODE_1);
            restarted.awaitReady(TIMEOUT);

            assertThat(restarted.state().limits()).isEqualTo(node.state().limits());
            assertThat(restarted.store().get(key(1), ReadConsistency.LINEARIZABLE)).isPresent();
            assertThat(restarted.state().size()).isEqualTo(KEYS);
            assertThat(SnapshotCodec.decode(before).revision())
                    .isEqualTo(restarted.state().revision());
            assertThat(fatalErrors).isEmpty();

            cluster.stop(NODE_1);
            flipABit(snapshotFiles(NODE_1).getLast());
            assertThatThrownBy(() -> cluster.start(NODE_1))
                    .hasMessageContaining("is damaged in chunk 2 of")
                    .hasMessageContaining("remove this node from the control cluster");
        }
    }

    @Test
    void laggingFollowerFetchesSnapshotFile() {
        try (LocalControlCluster cluster = start(3)) {
            cluster.awaitReady(TIMEOUT);
            cluster.stop(NODE_3);
            write(cluster.nodes().getFirst());
            cluster.nodes().forEach(this::compact);
            ControlNode lagging = cluster.start(NODE_3);
            lagging.awaitReady(TIMEOUT);

            assertThat(snapshotFiles(NODE_3)).isNotEmpty();
            assertThat(lagging.state().size()).isEqualTo(KEYS);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(cluster.nodes())
                                    .extracting(node -> SnapshotCodec.encode(node.state()))
                                    .allSatisfy(bytes ->
                                            assertThat(bytes)
                                                    .isEqualTo(
                                                            SnapshotCodec.encode(
                                                                    lagging.state()))));
            assertThat(fatalErrors).isEmpty();
        }
    }

    private LocalControlCluster start(int size) {
        return LocalControlCluster.start(
                size,
                directory,
                InstantSource.system(),
                (message, cause) -> fatalErrors.add(cause),
                options ->
                        options.withCredentials(
                                AUTHORITY.sourceFor(options.cluster(), options.nodeId().value())));
    }

    private static void write(ControlNode node) {
        for (int i = 0; i < WRITES; i++) {
            Document content = Document.parse("{\"data\": {\"" + i + "\": \"" + MEGABYTE + "\"}}");
            Write write =
                    i < KEYS
                            ? Write.create(key(i), content)
                            : new Write.Update(key(i % KEYS), content, Optional.empty());
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(10))
                    .ignoreException(StoreException.class)
                    .until(() -> node.store().write(write) != null);
        }
    }

    /**
     * Compacts until the first journal file is deleted, which takes two snapshots that cover it.
     */
    private void compact(ControlNode node) {
        Path first = journalFiles(node.options().nodeId()).getFirst();
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> {
                    node.store()
                            .write(
                                    new Write.Update(
                                            key(0), smallUniqueDocument(), Optional.empty()));
                    node.compact();
                    return !Files.exists(first);
                });
        assertThat(snapshotFiles(node.options().nodeId())).isNotEmpty();
    }

    private static Document smallUniqueDocument() {
        return Document.parse("{\"data\": {\"at\": \"" + System.nanoTime() + "\"}}");
    }

    private List<Path> journalFiles(NodeName id) {
        return files(id, "journal").stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    private List<Path> snapshotFiles(NodeName id) {
        return files(id, "snapshots");
    }

    private List<Path> files(NodeName id, String name) {
        try (Stream<Path> files = Files.list(directory.resolve(id.value()).resolve(name))) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void flipABit(Path file) throws IOException {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
            access.seek(5L << 19);
            int old = access.read();
            access.seek(5L << 19);
            access.write(old ^ 1);
        }
    }

    private static ResourceKey key(int number) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), "c" + number);
    }
}
