package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.GrpcCaller;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;
import dev.portolan.daemon.node.AccessTokens;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.daemon.resolver.RemoteCatalogSource;
import dev.portolan.demo.TestFederation;
import dev.portolan.dns.catalog.CatalogCacheFile;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

import java.io.IOException;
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

/** Tests that a control node that restarts without a quorum serves its local state. */
@Timeout(120)
@Tag("slow")
class RestartWithoutQuorumIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);
    private static final String CONFIG_MAPS_PATH = "/api/v1/namespaces/default/configmaps";

    @TempDir private Path directory;
    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final Vertx vertx = Vertx.vertx();
    private final List<Integer> ports = LoopbackPorts.allocate(3);

    @AfterEach
    void close() throws Exception {
        lifecycle.close();
        vertx.close().toCompletionStage().toCompletableFuture().get(5, TimeUnit.SECONDS);
    }

    @Test
    void servesReadsAndDnsWithoutLeaderAndAcceptsWritesOnceQuorumReturns() throws Exception {
        var _ =
                CertificateAuthority.loadOrCreate(
                        directory.resolve("pki"), "portolan", InstantSource.system());
        List<PortolanNode> nodes = start(0, 1, 2);
        try (ControlClient client = client(nodes.getFirst())) {
            assertThat(createConfigMap(client, "before").isSuccess()).isTrue();
        }
        nodes.forEach(PortolanNode::close);

        PortolanNode restarted = start(0).getFirst();

        try (ControlClient client = client(restarted)) {
            ControlClient.Answer response =
                    client.send("GET", CONFIG_MAPS_PATH + "/before", "", "");
            assertThat(response.isSuccess()).as(response.message()).isTrue();
            assertThat(response.warnings()).singleElement().asString().contains("no quorum");
            assertThat(createConfigMap(client, "refused").status()).isEqualTo(503);
            await().atMost(AWAIT_TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(
                                            TestFederation.resolve(
                                                    restarted,
                                                    "127.0.0.1",
                                                    "clusterset.local",
                                                    Type.SOA))
                                    .hasSize(1));
            await().atMost(AWAIT_TIMEOUT).until(() -> restarted.dns().catalog().isStale());
            RemoteCatalogSource follower = startFollower(restarted);

            start(1);

            await().atMost(AWAIT_TIMEOUT).until(() -> createConfigMap(client, "after").isSuccess());
            assertThat(client.find(CONFIG_MAPS_PATH + "/refused")).isEmpty();
            await().atMost(AWAIT_TIMEOUT).until(() -> !restarted.dns().catalog().isStale());
            await().atMost(AWAIT_TIMEOUT).until(follower::isConfirmed);
        }
    }

    /**
     * Starts replicating the service catalog from a node, as a standalone DNS resolver does. This
     * follower takes no part in Raft.
     */
    private RemoteCatalogSource startFollower(PortolanNode node) throws Exception {
        var caller =
                CompletableFuture.completedFuture(
                        new GrpcCaller(kubeconfig(node), node.grpc().port()));
        RemoteCatalogSource follower =
                lifecycle.add(
                        "follower",
                        new RemoteCatalogSource(
                                caller, CatalogCacheFile.open(directory.resolve("kept"))));
        assertThat(follower.list().revision()).isNotEqualTo(Revision.ZERO);
        assertThat(follower.isConfirmed()).isFalse();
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

    private static ControlClient.Answer createConfigMap(ControlClient client, String name) {
        return client.send(
                "POST",
                CONFIG_MAPS_PATH,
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
                            node.complete(lifecycle.add("node", startNode(index)));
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

    private PortolanNode startNode(int index) throws IOException {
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
                                directory.resolve("n" + index),
                                ports.get(index),
                                peers,
                                directory.resolve("pki"));
        ConfigResult parsed = ConfigReader.read(ConfigSources.ofFile("test.yaml", settings));
        if (!(parsed instanceof ConfigResult.Valid(var config))) {
            throw new AssertionError(parsed);
        }
        SecureRandom random = new SecureRandom();
        return PortolanNode.start(
                config,
                new PortolanNode.Environment(
                        vertx,
                        AccessTokens.read(config, random).tokens(),
                        PortolanNode.LoopTiming.DEMO,
                        InstantSource.system(),
                        random));
    }

    /** Returns a client that uses the first node's administrator token. */
    private ControlClient client(PortolanNode node) throws IOException {
        return new ControlClient(kubeconfig(node));
    }

    private UserKubeconfig kubeconfig(PortolanNode node) throws IOException {
        return UserKubeconfig.parse(
                "kubeconfig",
                new Kubeconfig(
                                "portolan",
                                node.api().url(),
                                node.authority().certificatePem(),
                                new Kubeconfig.Token(
                                        Files.readString(directory.resolve("pki/admin.token"))
                                                .strip()))
                        .toYaml());
    }
}
