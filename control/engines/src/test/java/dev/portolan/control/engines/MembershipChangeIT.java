package dev.portolan.control.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.peer.TestPeerAuthority;
import dev.portolan.control.store.backup.BackupFile;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.model.control.ControlCluster.Done;
import dev.portolan.model.control.ControlCluster.Refused;
import dev.portolan.model.control.ControlCluster.Role;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tests adding and removing real nodes while the control cluster runs. A node stops with a fatal
 * error when it is removed, or when it returns with an empty disk and has thus lost its vote and
 * the entries it acknowledged.
 */
@Tag("slow")
class MembershipChangeIT {
    private static final TestPeerAuthority AUTHORITY = new TestPeerAuthority("CN=changing nodes");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir private Path directory;

    private final Map<String, NodeAddress> peers = new TreeMap<>();
    private final Map<String, ControlNode> running = new TreeMap<>();
    private final Map<String, String> fatalErrors = new ConcurrentHashMap<>();

    @AfterEach
    void stop() {
        running.values().forEach(ControlNode::close);
    }

    @Test
    void growsFromOneNodeToThreeAndShrinksBack() throws IOException {
        ControlNode first = bootstrap("one");
        first.awaitReady(TIMEOUT);
        write(first, "alone");

        join("two", first);
        join("three", first);
        awaitVoters(first, "one", "three", "two");
        write(running.get("two"), "three together");
        running.values()
                .forEach(node ->
                        assertThat(node.store().get(key("alone"), ReadConsistency.LINEARIZABLE))
                                .isPresent());

        assertThat(first.cluster().transferLeadership(Optional.of(new NodeName("three"))))
                .isEqualTo(new Done(new NodeName("three")));
        assertThat(running.get("two").cluster().remove(new NodeName("one"), false))
                .isEqualTo(new Done(new NodeName("one")));
        Awaitility.await().atMost(TIMEOUT).until(() -> fatalErrors.containsKey("one"));
        assertThat(fatalErrors.get("one")).contains("was removed from the control cluster");
        // Node three is the leader, so it transfers leadership before it is removed.
        assertThat(running.get("two").cluster().remove(new NodeName("three"), false))
                .isEqualTo(new Done(new NodeName("three")));

        write(running.get("two"), "alone again");
        awaitVoters(running.get("two"), "two");
    }

    @Test
    void rejectsNodeThatLostItsDiskUntilItIsAddedAgain() throws IOException {
        ControlNode first = bootstrap("one");
        join("two", first);
        join("three", first);
        awaitVoters(first, "one", "three", "two");
        write(first, "before");

        running.remove("two").close();
        deleteRecursively(directory.resolve("two"));
        start("two", true);
        Awaitility.await().atMost(TIMEOUT).until(() -> fatalErrors.containsKey("two"));
        assertThat(fatalErrors.get("two")).contains("by another disk").contains("add it again");
        running.remove("two").close();
        deleteRecursively(directory.resolve("two"));

        assertThat(first.cluster().remove(new NodeName("two"), false)).isInstanceOf(Done.class);
        join("two", first);
        awaitVoters(first, "one", "three", "two");
        write(running.get("two"), "after");
        first.awaitReady(TIMEOUT);
        assertThat(first.state().revision()).isEqualTo(running.get("two").state().revision());
        assertThat(
                        Arrays.equals(
                                SnapshotCodec.encode(running.get("two").state()),
                                SnapshotCodec.encode(first.state())))
                .isTrue();
    }

    @Test
    void newNodesJoinNodeRestoredFromBackup() throws IOException {
        Path file = directory.resolve("backup");
        ControlNode lost = bootstrap("one");
        lost.awaitReady(TIMEOUT);
        write(lost, "before");
        BackupFile.write(file, lost.backupSource()::write);
        running.remove("one").close();
        deleteRecursively(directory.resolve("one"));
        BackupRestorer.restore(
                BackupFile.read(file),
                Duration.ZERO,
                directory.resolve("one"),
                peers.get("one"),
                new Random(1));

        // A node that already has data ignores the join setting.
        ControlNode first = start("one", true);
        first.awaitReady(TIMEOUT);
        join("two", first);
        join("three", first);
        awaitVoters(first, "one", "three", "two");
        write(running.get("two"), "after");
        assertThat(running.get("three").store().get(key("before"), ReadConsistency.LINEARIZABLE))
                .isPresent();
        assertThat(running.get("three").store().get(key("after"), ReadConsistency.LINEARIZABLE))
                .isPresent();
    }

    @Test
    void refusesToRemoveLastNodeOrUnknownNode() throws IOException {
        ControlNode first = bootstrap("one");
        first.awaitReady(TIMEOUT);

        assertThat(first.cluster().remove(new NodeName("one"), true))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.message()).contains("only complete copy"));
        assertThat(first.cluster().remove(new NodeName("two"), true))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Refused.Reason.UNKNOWN));
    }

    private ControlNode bootstrap(String name) throws IOException {
        peers.put(name, freeAddress(name));
        return start(name, false);
    }

    private void join(String name, ControlNode existingNode) throws IOException {
        NodeAddress peer = peers.computeIfAbsent(name, MembershipChangeIT::freeAddress);
        start(name, true);
        assertThat(
                        existingNode
                                .cluster()
                                .add(new NodeAddress(new NodeName(name), peer.host(), peer.port())))
                .isEqualTo(new Done(new NodeName(name)));
    }

    private ControlNode start(String name, boolean join) {
        ControlOptions options =
                ControlOptions.of(
                        "changing",
                        new NodeName(name),
                        join ? List.copyOf(peers.values()) : List.of(peers.get(name)),
                        directory.resolve(name),
                        InstantSource.system());
        ControlNode node =
                ControlNode.start(
                        options.withElectionTimeout(Duration.ofSeconds(1), Duration.ofMillis(200))
                                .withJoin(join)
                                .withCredentials(AUTHORITY.sourceFor("changing", name)),
                        (message, cause) -> fatalErrors.put(name, message));
        running.put(name, node);
        return node;
    }

    private static void awaitVoters(ControlNode node, String... names) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(node.cluster().nodes().nodes())
                                .filteredOn(member -> member.role() != Role.JOINING)
                                .extracting(member -> member.address().node().value())
                                .containsExactly(names));
    }

    private static void write(ControlNode node, String name) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        node.store()
                                        .write(
                                                Write.create(
                                                        key(name),
                                                        Document.parse("{\"data\": {}}")))
                                != null);
    }

    private static ResourceKey key(String name) {
        return new ResourceKey(
                ResourceType.CONFIG_MAPS, Namespace.of("shop"), name.replace(' ', '-'));
    }

    private static NodeAddress freeAddress(String name) {

        return new NodeAddress(new NodeName(name), "127.0.0.1", LoopbackPorts.allocate());
    }

    private static void deleteRecursively(Path path) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
