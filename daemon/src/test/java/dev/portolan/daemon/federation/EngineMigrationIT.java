package dev.portolan.daemon.federation;

import static dev.portolan.config.PortolanConfig.Engine.ATOMIX;
import static dev.portolan.config.PortolanConfig.Engine.EMBEDDED;
import static dev.portolan.config.PortolanConfig.Engine.ETCD;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.config.PortolanConfig.Engine;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.engines.ControlOptions;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.daemon.federation.ConfiguredNode.CommandResult;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Revision;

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
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Follows "Move to another engine" of docs/guides/backup.md, from each engine to each other one,
 * and "Restore etcd from a snapshot" of docs/guides/etcd.md.
 */
@Timeout(300)
@Tag("slow")
class EngineMigrationIT {
    private static final List<Engine> ROUTE =
            List.of(EMBEDDED, ETCD, ATOMIX, EMBEDDED, ATOMIX, ETCD, EMBEDDED);

    @TempDir private Path directory;
    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final Vertx vertx = lifecycle.addVertx();
    private final List<Document> secrets = new ArrayList<>();
    private LocalEtcdCluster etcd;
    private Revision lastRevision = Revision.ZERO;
    private Term lastTerm = new Term(0);

    @BeforeEach
    void startEtcd() throws Exception {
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
    void keepsSecretsAndRaisesTheCountersOnEveryMove() throws Exception {
        Path data = directory.resolve("node");
        Path backup = runNodeAndBackUp(writeSettings(data, 0), 0);

        for (int step = 1; step < ROUTE.size(); step++) {
            Path settings = writeSettings(data, step);
            Object[] restore = {
                "backup", "restore", backup, "--revocations-from", backup, "--config", settings
            };
            assertThat(ConfiguredNode.run(restore).output())
                    .as("a restore over the old state")
                    .contains(data.resolve("raft") + " is not empty");
            Files.move(data.resolve("raft"), directory.resolve("raft-" + step));
            assertSucceeds(ConfiguredNode.run(restore));
            assertThat(ConfiguredNode.run(restore).exitCode()).as("a second restore").isNotZero();
            if (ROUTE.get(step) == ETCD) {
                assertRefusesAnotherAuthority("/step-" + step);
            }
            backup = runNodeAndBackUp(settings, step);
        }
    }

    @Test
    void aRevocationOutlastsTheRestoreOfAnOlderSnapshotOfEtcd() throws Exception {
        Path data = directory.resolve("node");
        Path settings = writeSettings(data, ROUTE.indexOf(ETCD));
        String snapshot = directory.resolve("snapshot.db").toString();
        Path latest = directory.resolve("latest.backup");
        Path restored = directory.resolve("restored.backup");
        var _ =
                CertificateAuthority.loadOrCreate(
                        data.resolve("pki"), "portolan", InstantSource.system());
        ConfiguredNode node = startLeader(settings);
        addSecret(node, 1);
        etcdctl(
                List.of("snapshot", "save", snapshot),
                List.of("--endpoints=" + etcd.endpoints().getFirst()));
        assertSucceeds(node.runAsAdmin("revoke", "user", "mallory"));
        node.node().close();

        assertSucceeds(ConfiguredNode.run("backup", "create", latest, "--from-etcd", settings));
        etcd.kill(0);
        Files.move(etcd.dataDirectory(0), directory.resolve("etcd.old"));
        etcdctl(
                List.of("snapshot", "restore", snapshot, "--initial-cluster-token=new"),
                etcd.restoreFlags(0));
        etcd.start(0);
        var _ = etcd.awaitLeader();
        assertSucceeds(ConfiguredNode.run("backup", "create", restored, "--from-etcd", settings));
        Files.move(data.resolve("raft"), directory.resolve("raft.old"));
        settings = writeSettings(data, ROUTE.lastIndexOf(ETCD));
        assertSucceeds(
                ConfiguredNode.run(
                        "backup",
                        "restore",
                        restored,
                        "--revocations-from",
                        latest,
                        "--config",
                        settings));

        node = startLeader(settings);
        addSecret(node, 2);
        assertThat(node.runAsAdmin("revoke", "list").output()).contains("mallory");
    }

    private static void etcdctl(List<String> arguments, List<String> flags) throws Exception {
        var builder = new ProcessBuilder(ExternalPrograms.require("etcdctl").toString());
        builder.command().addAll(arguments);
        builder.command().addAll(flags);
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private static void assertSucceeds(CommandResult result) {
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    /** The first node on a restored prefix must not be able to claim it for another CA. */
    private void assertRefusesAnotherAuthority(String prefix) {
        NodeAddress self = NodeAddress.parse("stranger=127.0.0.1:1");
        ControlOptions options =
                ControlOptions.of(
                                "portolan",
                                self.node(),
                                List.of(self),
                                directory.resolve("stranger"),
                                InstantSource.system())
                        .withEtcd(etcd.options().withPrefix(prefix))
                        .withFederationId("another");
        assertThatThrownBy(() -> ControlNode.start(options).close())
                .hasMessageContaining("another CA");
    }

    private Path writeSettings(Path data, int step) throws IOException {
        Engine engine = ROUTE.get(step);
        String location =
                engine == ETCD
                        ? "etcd: {endpoints: ['%s'], prefix: /step-%d}"
                                .formatted(etcd.endpoints().getFirst(), step)
                        : "raft: '127.0.0.1:%d'".formatted(LoopbackPorts.allocate());
        return ConfiguredNode.writeSettings(
                data, "control: {engine: %s, %s}".formatted(engine, location));
    }

    private ConfiguredNode startLeader(Path settings) throws IOException {
        ConfiguredNode node = ConfiguredNode.startWithOwnToken(settings, vertx, lifecycle);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> node.node().control().leadership().leaderTerm().isPresent());
        return node;
    }

    private Path runNodeAndBackUp(Path settings, int step) throws IOException {
        ConfiguredNode node = startLeader(settings);
        var control = node.node().control();
        assertThat(control.state().revision()).isGreaterThan(lastRevision);
        assertThat(control.leadership().leaderTerm().orElseThrow()).isGreaterThan(lastTerm);
        addSecret(node, step);
        assertNamesItsLimits(node, ROUTE.get(step));
        Path backup = directory.resolve("backup-" + step);

        lastRevision = control.state().revision();
        lastTerm = control.leadership().leaderTerm().orElseThrow();
        CommandResult created;
        if (step == ROUTE.lastIndexOf(ETCD)) {
            node.node().close();
            created = ConfiguredNode.run("backup", "create", backup, "--from-etcd", settings);
        } else {
            created = node.runAsAdmin("backup", "create", backup);
            node.node().close();
        }
        assertSucceeds(created);
        return backup;
    }

    /**
     * Checks that the Secrets of all earlier steps are readable and have their identity, and adds
     * one.
     */
    private void addSecret(ConfiguredNode node, int step) {
        String path = "/api/v1/namespaces/default/secrets";
        try (var client =
                new ControlClient(UserKubeconfig.find(node.kubeconfig().toString(), Map.of()))) {
            assertThat(client.list(path))
                    .as("on " + ROUTE.get(step))
                    .map(EngineMigrationIT::describe)
                    .isEqualTo(secrets.stream().map(EngineMigrationIT::describe).toList());
            new KubectlApply(client)
                    .apply(
                            KubectlApply.read(
                                            "the test",
                                            "{apiVersion: v1, kind: Secret, metadata: {name: s%d}, stringData: {v: '%1$d'}}"
                                                    .formatted(step))
                                    .getFirst());
            secrets.add(client.find(path + "/s" + step).orElseThrow());
        }
    }

    private static void assertNamesItsLimits(ConfiguredNode node, Engine engine) {
        assertThat(node.runAsAdmin("nodes").output())
                .contains(
                        switch (engine) {
                            case EMBEDDED -> "LAST CONTACT";
                            case ETCD -> "while etcd has a quorum";
                            case ATOMIX ->
                                    "The atomix engine cannot add or remove nodes, transfer"
                                            + " leadership";
                        });
        if (engine != EMBEDDED) {
            assertThat(node.runAsAdmin("nodes", "add", "b=127.0.0.1:1").output())
                    .contains("error: ", "the " + engine + " engine");
        }
    }

    private static String describe(Document secret) {
        return secret.uid() + " " + secret.text("data", "v");
    }
}
