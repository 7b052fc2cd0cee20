package dev.portolan.chaos.tenants;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.net.Pem;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.SimulatedFleetSpec;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;
import dev.portolan.simulator.network.CloudRegion;

import io.vertx.core.Vertx;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import javax.net.ssl.SSLContext;

/**
 * Three daemon processes with a heap of 1 GiB each and the default limits, two simulated members,
 * and two tenants. Each tenant has the role {@code edit} in a namespace of its name. The working
 * directory must be a built checkout.
 */
final class SharedFederation implements AutoCloseable {
    static final String ATTACKER = "attacker";
    static final String VICTIM = "victim";

    /** A user with the role {@code admin} in the attacker's namespace. */
    static final String ACCOMPLICE = "accomplice";

    private static final String ADMINISTRATOR = "administrator";
    private static final int NODES = 3;
    private static final int MEMBER_NETWORK = 39;
    private static final CloudRegion LOCATION = CloudRegion.parse("aws/eu-central-1");
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final Path directory;
    private final List<Integer> raftPorts = LoopbackPorts.allocate(NODES);
    private final List<Integer> apiPorts = LoopbackPorts.allocate(NODES);
    private final List<Integer> grpcPorts = LoopbackPorts.allocate(NODES);
    private final SSLContext tls;
    private final Map<String, TenantClient> clients = new TreeMap<>();
    private final List<Process> daemons = new CopyOnWriteArrayList<>();
    private final Vertx vertx = Vertx.vertx();
    private @Nullable SimulatedFleet fleet;

    SharedFederation(Path directory) throws IOException {
        this.directory = directory;
        var _ =
                CertificateAuthority.loadOrCreate(
                        directory.resolve("pki"), "portolan", InstantSource.system());
        tls =
                Pem.sslContextTrusting(
                        "the authority", Files.readString(directory.resolve("pki/ca.crt")));
        for (String user : List.of(ADMINISTRATOR, ATTACKER, ACCOMPLICE, VICTIM)) {
            String token = UUID.randomUUID().toString();
            Files.writeString(directory.resolve(user + ".token"), token);
            clients.put(user, new TenantClient(tls, apiPorts, token, !user.equals(VICTIM)));
        }
    }

    /** Returns once both tenants can place workloads. */
    void start() throws IOException, InterruptedException {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> daemons.forEach(Process::destroyForcibly)));
        for (int node = 0; node < NODES; node++) {
            daemons.add(startDaemon(node));
        }
        fleet =
                SimulatedFleet.start(
                        new SimulatedFleetSpec(
                                MEMBER_NETWORK, false, LOCATION, List.of(member(1), member(2))),
                        directory.resolve("members"),
                        vertx,
                        InstantSource.system(),
                        new SecureRandom());
        awaitOnAllNodes("/apis/" + TenantObject.RBAC + "/clusterroles/edit", _ -> true);
        for (SimulatedCluster member : fleet.members()) {
            join(member);
        }
        addTenants();
    }

    TenantClient client(String user) {
        return Objects.requireNonNull(clients.get(user), user);
    }

    SSLContext tls() {
        return tls;
    }

    Vertx vertx() {
        return vertx;
    }

    int apiPort(int turn) {
        return apiPorts.get(turn % NODES);
    }

    int grpcPort(int turn) {
        return grpcPorts.get(turn % NODES);
    }

    /** Returns a message for each daemon that has exited. */
    List<String> exitedNodes() {
        return IntStream.range(0, daemons.size())
                .filter(node -> !daemons.get(node).isAlive())
                .mapToObj(node ->
                        "node n%d exited with code %d"
                                .formatted(node, daemons.get(node).exitValue()))
                .toList();
    }

    private Process startDaemon(int node) throws IOException {
        List<String> peers =
                IntStream.range(0, NODES)
                        .mapToObj(i ->
                                "{name: n%d, address: \"127.0.0.1:%d\"}"
                                        .formatted(i, raftPorts.get(i)))
                        .toList();
        List<String> tokens = new ArrayList<>();
        for (String user : clients.keySet()) {
            Path file = directory.resolve(user + ".token");
            String group = user.equals(ADMINISTRATOR) ? "system:masters" : "tenants";
            tokens.add(
                    "{user: %s, tokenFile: \"%s\", groups: [\"%s\"]}".formatted(user, file, group));
        }
        Path settings =
                Files.writeString(
                        directory.resolve("n" + node + ".yaml"),
                        """
                        node: {name: n%1$d, dataDir: "%2$s/n%1$d"}
                        control: {raft: "127.0.0.1:%3$d", peers: %4$s}
                        api: {listen: "127.0.0.1:%5$d", pki: "%2$s/pki", tokens: %6$s}
                        grpc: {listen: "127.0.0.1:%7$d"}
                        dns: {listen: "127.0.0.1:0", health: "127.0.0.1:0", ready: "127.0.0.1:0", metrics: "127.0.0.1:0"}
                        """
                                .formatted(
                                        node,
                                        directory,
                                        raftPorts.get(node),
                                        peers,
                                        apiPort(node),
                                        tokens,
                                        grpcPort(node)));
        var daemon = new ProcessBuilder("./portolan", "daemon", "--config", settings.toString());
        // The default would size each of the three nodes for the whole machine.
        daemon.environment().put("PORTOLAN_HEAP", "1g");
        daemon.environment().put("PORTOLAN_BUILD", "never");
        return daemon.redirectErrorStream(true)
                .redirectOutput(directory.resolve("n" + node + ".log").toFile())
                .start();
    }

    private static SimulatedMemberSpec member(int index) {
        return new SimulatedMemberSpec(
                new ClusterName("member-" + index),
                index,
                LOCATION,
                List.of("eu-central-1a"),
                List.of(SimulatedMemberSpec.NodeGroup.of("m6i.4xlarge", 3, 16, 64)),
                List.of());
    }

    private void join(SimulatedCluster member) throws IOException, InterruptedException {
        String name = member.name().value();
        String data =
                "`stringData`: " + Json.tree(Map.of("kubeconfig", member.kubeconfig().toYaml()));
        create(new TenantObject("v1", "Secret", "portolan-system", name, data));
        String spec =
                "`spec`: {`credentialsRef`: {`namespace`: `portolan-system`, `name`: `"
                        + name
                        + "`}}";
        var cluster = new TenantObject(TenantObject.PORTOLAN, "MemberCluster", "", name, spec);
        create(cluster);
        awaitOnAllNodes(
                cluster.path(),
                document ->
                        MemberCluster.read(document).isReady()
                                && document.has("status", "nodeShapes"));
    }

    private void addTenants() throws IOException, InterruptedException {
        String rules =
                "`rules`: [{`apiGroups`: [`portolan.dev`], `resources`: [`memberclusters`],"
                        + " `verbs`: [`place`]}]";
        create(new TenantObject(TenantObject.RBAC, "ClusterRole", "", "tenant-placer", rules));
        for (String tenant : List.of(ATTACKER, VICTIM)) {
            create(new TenantObject("v1", "Namespace", "", tenant, "`spec`: {}"));
            create(TenantObject.binding("", tenant, "tenant-placer"));
            create(TenantObject.binding(tenant, tenant, "edit"));
            client(tenant)
                    .create(TenantObject.policy(tenant, "all", "cluster.name != ''"))
                    .expect(201);
        }
        create(TenantObject.binding(ATTACKER, ACCOMPLICE, "admin"));
        for (TenantObject quota : TenantObject.quotas(ATTACKER)) {
            create(quota);
        }
        String zone = "`spec`: {`zone`: `example.org`, `namespaces`: [`*`]}";
        create(new TenantObject(TenantObject.PORTOLAN, "ZoneDelegation", "", "example", zone));
        create(TenantObject.configMap(VICTIM, "counter", "0"));
        create(TenantObject.dnsRecord(VICTIM, "A", "192.0.2.1"));
    }

    private void create(TenantObject object) throws IOException, InterruptedException {
        client(ADMINISTRATOR).create(object).expect(201);
        awaitOnAllNodes(object.path(), _ -> true);
    }

    private void awaitOnAllNodes(String path, Predicate<Document> condition)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        int confirmed = 0;
        while (confirmed < NODES) {
            String lastResponse;
            try {
                TenantClient.Response response = client(ADMINISTRATOR).get(path);
                lastResponse = response.toString();
                confirmed =
                        response.status() == 200 && condition.test(response.json())
                                ? confirmed + 1
                                : 0;
            } catch (IOException e) {
                lastResponse = e.toString();
                confirmed = 0;
            }
            if (System.nanoTime() - deadline > 0 || !exitedNodes().isEmpty()) {
                throw new IOException(
                        "%s did not become ready (%s); see the logs in %s"
                                .formatted(path, lastResponse, directory));
            }
            if (confirmed == 0) {
                Thread.sleep(POLL_INTERVAL);
            }
        }
    }

    @Override
    public void close() {
        clients.values().forEach(TenantClient::close);
        daemons.forEach(daemon -> daemon.destroyForcibly().onExit().join());
        if (fleet != null) {
            fleet.close();
        }
        vertx.close().await();
    }
}
