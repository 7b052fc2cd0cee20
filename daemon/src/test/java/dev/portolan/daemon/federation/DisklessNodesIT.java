package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.SimulatedFleetSpec;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/**
 * Tests nodes that have only a real etcd and the Secret that {@code portolan init} wrote, as in the
 * Helm chart.
 */
@Timeout(240)
@Tag("slow")
class DisklessNodesIT {
    private static final int NETWORK_OCTET = 61;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(90);
    private static final List<String> KEYS =
            List.of("ca.crt", "ca.key", "secrets.keyset", "admin.token");
    private static final String SECRET_PATH = "/api/v1/namespaces/default/secrets/password";
    private static final String SECRET =
            "{apiVersion: v1, kind: Secret, metadata: {name: password}, data: {v: c2VjcmV0}}";
    private static final String POLICY =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: all}
            spec: {resourceSelectors: [{apiVersion: v1, kind: Secret}]}
            """;

    @TempDir private Path directory;
    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final Vertx vertx = lifecycle.addVertx();
    private final int apiPort = LoopbackPorts.allocate();
    private LocalEtcdCluster etcd;

    @BeforeEach
    void startEtcd() {
        etcd =
                lifecycle.add(
                        "etcd",
                        LocalEtcdCluster.start(
                                ExternalPrograms.require("etcd"), 1, directory.resolve("etcd")));
    }

    @AfterEach
    void close() {
        lifecycle.close();
    }

    @Test
    void newNodesServeAllThatDestroyedNodesDid() throws Exception {
        Path pki = initAndMount("ours");
        SimulatedCluster member =
                lifecycle
                        .add(
                                "fleet",
                                SimulatedFleet.start(
                                        SimulatedFleetSpec.demo()
                                                .first(1)
                                                .onFreePorts(NETWORK_OCTET),
                                        directory.resolve("members"),
                                        vertx,
                                        InstantSource.system(),
                                        new SecureRandom()))
                        .members()
                        .getFirst();
        List<ConfiguredNode> oldNodes =
                List.of(start("old-1", pki, apiPort), start("old-2", pki, 0));
        String userKubeconfig = issueKubeconfig(oldNodes.getFirst());
        try (ControlClient admin = adminClient()) {
            TestFederation.apply(admin, Namespace.NONE, TestFederation.registration(member));
            new KubectlApply(admin).apply(KubectlApply.read("the test", SECRET).getFirst());
        }

        for (ConfiguredNode node : oldNodes) {
            node.node().close();
            MoreFiles.deleteRecursively(node.directory(), RecursiveDeleteOption.ALLOW_INSECURE);
        }
        start("new-1", pki, apiPort);
        start("new-2", pki, 0);

        try (ControlClient admin = adminClient();
                var user = new ControlClient(UserKubeconfig.parse("user", userKubeconfig));
                var memberAdmin =
                        new ControlClient(
                                UserKubeconfig.parse(
                                        "member",
                                        new Kubeconfig(
                                                        "member",
                                                        member.apiUrl(),
                                                        member.caCertificate(),
                                                        new Kubeconfig.Token(member.adminToken()))
                                                .toYaml()))) {
            assertThat(user.find(SECRET_PATH).orElseThrow().text("data", "v"))
                    .isEqualTo("c2VjcmV0");
            assertThat(memberAdmin.find(SECRET_PATH)).isEmpty();
            new KubectlApply(admin).apply(KubectlApply.read("the test", POLICY).getFirst());
            await().atMost(AWAIT_TIMEOUT).until(() -> memberAdmin.find(SECRET_PATH).isPresent());
        }
        assertThat(pki.toFile().list())
                .as("nothing was added to the mounted Secret")
                .hasSize(KEYS.size() + 2);
        assertThat(KEYS).allMatch(key -> Files.isSymbolicLink(pki.resolve(key)));
    }

    @Test
    void refusesThePrefixOfAnotherFederation() throws Exception {
        start("ours-1", initAndMount("ours"), 0);
        Path otherPki = initAndMount("theirs");

        assertThatThrownBy(() -> start("theirs-1", otherPki, 0))
                .hasMessageContaining("a federation with another CA");

        assertThat(directory.resolve("theirs-1").toFile().list()).containsExactly("portolan.yaml");
    }

    /**
     * Runs {@code portolan init}, and lays its keys out as the kubelet does: group-readable, behind
     * two symbolic links.
     */
    private Path initAndMount(String name) throws IOException {
        Path home = directory.resolve(name);
        assertThat(
                        ConfiguredNode.run(
                                        "init",
                                        "--data-dir",
                                        home,
                                        "--server",
                                        "https://localhost:" + apiPort)
                                .exitCode())
                .isZero();
        Path mount = Files.createDirectory(directory.resolve(name + "-mount"));
        Path content = Files.move(home.resolve("pki"), mount.resolve("..2026_01_01"));
        Files.createSymbolicLink(mount.resolve("..data"), content.getFileName());
        for (String key : KEYS) {
            Files.setPosixFilePermissions(
                    content.resolve(key), PosixFilePermissions.fromString("r--r-----"));
            Files.createSymbolicLink(mount.resolve(key), Path.of("..data", key));
        }
        return mount;
    }

    private ConfiguredNode start(String name, Path pki, int port) throws IOException {
        Path settings =
                ConfiguredNode.writeSettings(
                        directory.resolve(name),
                        "control: {engine: etcd, etcd: {endpoints: ['%s']}}"
                                .formatted(etcd.endpoints().getFirst()));
        Files.writeString(
                settings,
                Files.readString(settings)
                        .replace(directory.resolve(name).resolve("pki").toString(), pki.toString())
                        .replace(
                                "  listen: \"127.0.0.1:0\"",
                                "  listen: \"127.0.0.1:" + port + "\""));
        return ConfiguredNode.startWithOwnToken(settings, vertx, lifecycle);
    }

    private ControlClient adminClient() {
        return new ControlClient(
                UserKubeconfig.find(
                        directory.resolve("ours/admin.kubeconfig").toString(), Map.of()));
    }

    private static String issueKubeconfig(ConfiguredNode node) {
        var authority = node.node().authority();
        return new Kubeconfig(
                        "user",
                        node.node().api().url(),
                        authority.certificatePem(),
                        new Kubeconfig.ClientCertificate(
                                authority.issueClient(UserIdentity.administrator("anna"))))
                .toYaml();
    }
}
