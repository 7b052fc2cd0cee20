package dev.portolan.control.engines.etcd;

import static dev.portolan.control.store.ResourceStoreContract.configMapKey;
import static dev.portolan.control.store.ResourceStoreContract.configMapWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.engines.ControlOptions;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.control.store.encryption.EncryptionStatus;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

/** A real etcd and the nodes that a test starts on it. Closing it fails if a node has halted. */
final class EtcdTestbed implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final EtcdKeys KEYS = new EtcdKeys(EtcdOptions.DEFAULT_PREFIX);

    final LocalEtcdCluster etcd;
    final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    private final Path directory;
    private final List<AutoCloseable> resources = new ArrayList<>();

    EtcdTestbed(Path directory, int members, String... flags) {
        this.directory = directory;
        // A lone member elects itself sooner with a short election timeout.
        Stream<String> timing =
                members == 1
                        ? Stream.of("--heartbeat-interval=20", "--election-timeout=100")
                        : Stream.empty();
        this.etcd =
                LocalEtcdCluster.start(
                        ExternalPrograms.require("etcd"),
                        members,
                        directory,
                        Stream.concat(timing, Stream.of(flags)).toArray(String[]::new));
    }

    ControlOptions options(String name, EtcdOptions location) {
        NodeName node = new NodeName(name);
        return ControlOptions.of(
                        "test",
                        node,
                        List.of(new NodeAddress(node, "127.0.0.1", 8443)),
                        directory.resolve(name),
                        InstantSource.system())
                .withEtcd(location);
    }

    ControlNode start(String name) {
        return start(options(name, etcd.options()));
    }

    ControlNode start(String name, CuttableLink link) {
        return start(options(name, link.options()));
    }

    ControlNode start(ControlOptions options) {
        ControlNode node = ControlNode.start(options, (message, cause) -> fatalErrors.add(message));
        resources.add(node);
        return node;
    }

    CuttableLink link() throws IOException {
        CuttableLink link = new CuttableLink(etcd.endpoints().getFirst());
        resources.add(link);
        return link;
    }

    /** Runs requests of the test itself, on a new connection without TLS. */
    <T> T inspect(Function<EtcdConnection, T> requests) {
        return new EtcdEndpoints(etcd.options(), TIMEOUT)
                .connectPatiently(connection -> {
                    try (connection) {
                        return requests.apply(connection);
                    }
                });
    }

    void commit(EtcdTransaction transaction) {
        assertThat(
                        this.<Optional<EtcdConnection.Result>>inspect(
                                connection -> connection.commit(transaction)))
                .isPresent();
    }

    long etcdRevision() {
        return inspect(connection -> connection.get("any").revision());
    }

    /** Makes a node write a snapshot, and waits until etcd holds it. */
    void snapshot(ControlNode node) {
        long index = inspect(connection -> new StoredLog(connection, KEYS).head().index());
        node.awaitReady(TIMEOUT);
        node.compact();
        eventually(() -> assertThat(manifest().index()).isGreaterThanOrEqualTo(index));
    }

    StoredSnapshot.Manifest manifest() {
        return inspect(connection -> new StoredSnapshot(connection, KEYS).current().manifest());
    }

    /** Runs etcdctl against the first member, and returns its output. */
    String etcdctl(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                ExternalPrograms.require("etcdctl").toString(),
                                "--command-timeout=60s",
                                "--endpoints=" + etcd.endpoints().getFirst()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
        return output;
    }

    /** Creates or replaces a ConfigMap. */
    static StoredObject write(ControlNode node, String name, String value) {
        ResourceKey key = configMapKey(name);
        Write write =
                node.store()
                        .get(key, ReadConsistency.LINEARIZABLE)
                        .map(old -> Write.update(key, configMapWith(value), old.revision()))
                        .orElseGet(() -> Write.create(key, configMapWith(value)));
        return ((WriteOutcome.Written) node.store().write(write)).singleObject();
    }

    /** Reads a ConfigMap's value linearizably. */
    static Optional<String> read(ControlNode node, String name) {
        return node.store()
                .get(configMapKey(name), ReadConsistency.LINEARIZABLE)
                .map(object -> object.content().text("data", "value"));
    }

    /** Runs a step of the node's key rotation, and returns the status. */
    static EncryptionStatus encryption(ControlNode node) {
        node.keyRotation().orElseThrow().step();
        return EncryptionStatus.of(
                node.state()
                        .get(EncryptionStatus.KEY)
                        .map(StoredObject::content)
                        .orElseGet(Document::empty));
    }

    static List<String> names(ControlNode node) {
        return node.cluster().nodes().nodes().stream()
                .map(each -> each.address().node().value())
                .toList();
    }

    static boolean isLeader(ControlNode node) {
        return node.leadership().leaderTerm().isPresent();
    }

    static Term awaitLeadership(ControlNode node) {
        return Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(TIMEOUT)
                .until(node.leadership()::leaderTerm, Optional::isPresent)
                .orElseThrow();
    }

    static void assertFails(Runnable operation, Reason reason, String message) {
        assertThatThrownBy(operation::run)
                .isInstanceOfSatisfying(
                        StoreException.class,
                        e -> assertThat(e.reason()).as(e.getMessage()).isEqualTo(reason))
                .hasMessageContaining(message);
    }

    /** Repeats an assertion until it holds. The store may be unavailable meanwhile. */
    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .atMost(TIMEOUT)
                .ignoreException(StoreException.class)
                .untilAsserted(assertion);
    }

    @Override
    public void close() throws Exception {
        try (etcd) {
            for (AutoCloseable resource : resources.reversed()) {
                resource.close();
            }
        }
        assertThat(fatalErrors).isEmpty();
    }
}
