package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;
import dev.portolan.daemon.AccessTokens;
import dev.portolan.daemon.Lifecycle;
import dev.portolan.daemon.PortolanNode;
import dev.portolan.daemon.client.ControlClient;
import dev.portolan.daemon.client.GrpcCaller;
import dev.portolan.daemon.demo.TestFederation;
import dev.portolan.daemon.resolver.FollowedObjects;
import dev.portolan.dns.catalog.KeptCatalog;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Tests that a control node that restarts without a quorum serves its local state.
 */
@Timeout(120)
class AloneAfterRestartIT {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";

    @TempDir private Path folder;
    private final Lifecycle lifecycle = new Lifecycle();
    private final Vertx vertx = Vertx.vertx();
    private final List<Integer> ports = freePorts(3);

    @AfterEach
    void close() throws Exception {
        lifecycle.close();
        vertx.close().toCompletionStage().toCompletableFuture().get(5, TimeUnit.SECONDS);
    }

    @Test
    void readsAndNamesAreServedWithoutALeaderAndWritesOnceThereIsOne() throws Exception {
        var _ = CertificateAuthority.in(folder.resolve("pki"), "portolan", InstantSource.system());
        List<PortolanNode> nodes = start(0, 1, 2);
        try (ControlClient client = client(nodes.getFirst())) {
            assertThat(create(client, "before").isSuccess()).isTrue();
        }
        nodes.forEach(PortolanNode::close);

        PortolanNode alone = start(0).getFirst();

        try (ControlClient client = client(alone)) {
            ControlClient.Answer read = client.send("GET", MAPS + "/before", "", "");
            assertThat(read.isSuccess()).as(read.message()).isTrue();
            assertThat(read.warnings()).singleElement().asString().contains("no quorum");
            assertThat(create(client, "refused").status()).isEqualTo(503);
            await().atMost(SOON)
                    .untilAsserted(() ->
                            assertThat(
                                            TestFederation.resolve(
                                                    alone,
                                                    "127.0.0.1",
                                                    "clusterset.local",
                                                    Type.SOA))
                                    .hasSize(1));
            await().atMost(SOON).until(() -> alone.dns().catalog().isStale());
            FollowedObjects follower = follower(alone);
            await().atMost(SOON).until(() -> !follower.isConfirmed());

            start(1);

            await().atMost(SOON).until(() -> create(client, "after").isSuccess());
            assertThat(client.find(MAPS + "/refused")).isEmpty();
            await().atMost(SOON).until(() -> !alone.dns().catalog().isStale());
            await().atMost(SOON).until(follower::isConfirmed);
        }
    }

    /**
 * Starts replicating the service catalog from a node, as a standalone resolver does.
 */
    private FollowedObjects follower(PortolanNode node) throws Exception {
        var caller =
                CompletableFuture.completedFuture(new GrpcCaller(access(node), node.grpc().port()));
        FollowedObjects follower =
                lifecycle.add(
                        "follower",
                        new FollowedObjects(caller, KeptCatalog.in(folder.resolve("kept"))));
        assertThat(follower.read().revision()).isNotEqualTo(Revision.ZERO);
        assertThat(follower.isConfirmed()).isTrue();
        lifecycle.add(
                "watch",
                follower.watch(
                        new WatchListener() {
                            @Override
                            public void onEvents(List<WatchEvent> events) {}

                            @Override
                            public void onClosed(StoreException reason) {}
                        }));
        return follower;
    }

    private static ControlClient.Answer create(ControlClient client, String name) {
        return client.send(
                "POST",
                MAPS,
                "application/json",
                """
                {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"%s"}}
                """
                        .formatted(name));
    }

    /**
 * Starts nodes concurrently, because each node of a new cluster blocks until there is a leader.
 */
    private List<PortolanNode> start(int... indices) throws Exception {
        List<CompletableFuture<PortolanNode>> starting = new ArrayList<>();
        for (int index : indices) {
            CompletableFuture<PortolanNode> node = new CompletableFuture<>();
            starting.add(node);
            Thread.ofVirtual()
                    .start(() -> {
                        try {
                            node.complete(lifecycle.add("node", node(index)));
                        } catch (IOException | RuntimeException e) {
                            node.completeExceptionally(e);
                        }
                    });
        }
        List<PortolanNode> nodes = new ArrayList<>();
        for (CompletableFuture<PortolanNode> node : starting) {
            nodes.add(node.get(60, TimeUnit.SECONDS));
        }
        return nodes;
    }

    private PortolanNode node(int index) throws IOException {
        String peers =
                IntStream.range(0, 3)
                        .mapToObj(i ->
                                "{name: n%d, address: \"127.0.0.1:%d\"}".formatted(i, ports.get(i)))
                        .reduce((a, b) -> a + ", " + b)
                        .orElseThrow();
        String settings =
                """
                node: {name: n%d, dataDir: "%s"}
                control: {raft: "127.0.0.1:%d", peers: [%s]}
                api: {listen: "127.0.0.1:0", pki: "%s"}
                grpc: {listen: "127.0.0.1:0"}
                dns: {listen: "127.0.0.1:0", health: "127.0.0.1:0", ready: "127.0.0.1:0", metrics: "127.0.0.1:0"}
                """
                        .formatted(
                                index,
                                folder.resolve("n" + index),
                                ports.get(index),
                                peers,
                                folder.resolve("pki"));
        ConfigResult read = ConfigReader.read(ConfigSources.ofFile("test.yaml", settings));
        if (!(read instanceof ConfigResult.Valid(var config))) {
            throw new AssertionError(read);
        }
        SecureRandom random = new SecureRandom();
        return PortolanNode.start(
                config,
                new PortolanNode.Surroundings(
                        vertx,
                        AccessTokens.read(config, random).tokens(),
                        PortolanNode.Pace.DEMO,
                        InstantSource.system(),
                        random));
    }

    /**
 * Returns a client that uses the first node's administrator token.
 */
    private ControlClient client(PortolanNode node) throws IOException {
        return new ControlClient(access(node));
    }

    private dev.portolan.daemon.client.Kubeconfig access(PortolanNode node) throws IOException {
        return dev.portolan.daemon.client.Kubeconfig.parse(
                "kubeconfig",
                new Kubeconfig(
                                "portolan",
                                node.api().url(),
                                node.authority().certificatePem(),
                                new Kubeconfig.Token(
                                        Files.readString(folder.resolve("n0/admin.token")).strip()))
                        .toYaml());
    }

    static List<Integer> freePorts(int count) {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            List<Integer> free = sockets.stream().map(ServerSocket::getLocalPort).toList();
            for (ServerSocket socket : sockets) {
                socket.close();
            }
            return free;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
