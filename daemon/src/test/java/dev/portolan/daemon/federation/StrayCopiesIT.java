package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.SimulatedFleetSpec;

import io.vertx.core.Vertx;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/**
 * Follows "Stray copies" of docs/guides/removals.md, after the restore of a backup that predates
 * two workloads.
 */
@Timeout(240)
@Tag("slow")
class StrayCopiesIT {
    private static final int NETWORK_OCTET = 143;
    private static final String CLAIM = "persistentvolumeclaims default/data";
    private static final String POLICY =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: all}
            spec: {resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}], replicas: {mode: Divide}, %s}
            """;
    private static final String DEPLOYMENT =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: %s}
            spec:
              selector: {matchLabels: {app: %1$s}}
              template:
                metadata: {labels: {app: %1$s}}
                spec: {containers: [{name: main, image: nginx}], volumes: [%s]}
            """;

    @TempDir private Path directory;
    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final Vertx vertx = lifecycle.addVertx();
    private ConfiguredNode node;

    @AfterEach
    void close() {
        lifecycle.close();
    }

    @Test
    void straysRunOnUntilTheyAreAdoptedOrDeleted() throws Exception {
        List<SimulatedCluster> members =
                lifecycle
                        .add(
                                "fleet",
                                SimulatedFleet.start(
                                        SimulatedFleetSpec.demo()
                                                .first(2)
                                                .onFreePorts(NETWORK_OCTET),
                                        directory.resolve("members"),
                                        vertx,
                                        InstantSource.system(),
                                        new SecureRandom()))
                        .members();
        Path settings = ConfiguredNode.writeSettings(directory.resolve("node"), "");
        Path backup = directory.resolve("backup");
        // The restored node must decrypt the key that has signed the members' leases.
        assertThat(
                        ConfiguredNode.run(
                                        "encryption",
                                        "add-key",
                                        settings.resolveSibling("pki/secrets.keyset"))
                                .exitCode())
                .isZero();
        node = ConfiguredNode.startWithOwnToken(settings, vertx, lifecycle);
        try (ControlClient admin = client()) {
            members.forEach(member ->
                    TestFederation.apply(
                            admin, Namespace.NONE, TestFederation.registration(member)));
        }
        apply(POLICY.formatted(""));
        eventually(() ->
                assertThat(FederationKey.in(node.node().control().store()).secret()).isPresent());
        portolan("backup", "create", backup);
        assertThat(ConfiguredNode.run("backup", "verify", backup).output())
                .contains("needs these encryption keys");
        // One workload in each member, so that one of them is not where the scheduler would put it.
        for (SimulatedCluster member : members) {
            apply(
                    POLICY.replace("name: all", "name: " + member.name())
                            .replace("kind: Deployment", "kind: Deployment, name: " + member.name())
                            .formatted("clusterAffinity: {clusterNames: [" + member.name() + "]}"));
            apply(DEPLOYMENT.formatted(member.name(), ""));
        }
        apply(
                "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec:"
                    + " {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}");
        apply(
                DEPLOYMENT.formatted(
                        "scratch", "{name: data, persistentVolumeClaim: {claimName: data}}"));
        eventually(() -> assertThat(uids(members, ResourceType.PODS)).hasSize(3));
        List<String> pods = uids(members, ResourceType.PODS);

        node.node().close();
        Files.move(directory.resolve("node/raft"), directory.resolve("raft.old"));
        assertThat(
                        ConfiguredNode.run(
                                        "backup",
                                        "restore",
                                        backup,
                                        "--accept-lost-revocations",
                                        "--config",
                                        settings)
                                .exitCode())
                .isZero();
        node = ConfiguredNode.startWithOwnToken(settings, vertx, lifecycle);
        assertThat(node.runAsAdmin("strays").output()).contains("outdated until you resume");
        portolan("resume");
        eventually(() ->
                assertThat(portolan("strays").lines())
                        .hasSize(5)
                        .anyMatch(line -> line.contains(CLAIM)));
        assertThat(node.runAsAdmin("status").output()).contains("see `portolan strays`");
        assertThat(node.runAsAdmin("strays", "--delete", "--yes", "scratch").output())
                .contains("is no stray");

        members.forEach(
                member -> portolan("take-over", "deployments.apps default/" + member.name()));
        eventually(() -> assertThat(portolan("strays").lines()).hasSize(3));
        assertThat(uids(members, ResourceType.PODS)).isEqualTo(pods);

        portolan("strays", "--delete", "--yes");
        eventually(() -> assertThat(uids(members, ResourceType.PODS)).hasSize(2).isSubsetOf(pods));
        assertThat(uids(members, ResourceType.VOLUME_CLAIMS)).hasSize(1);

        portolan("strays", "--delete", "--yes", CLAIM);
        eventually(() -> assertThat(portolan("strays")).contains("no stray copies"));
        eventually(() -> assertThat(uids(members, ResourceType.VOLUME_CLAIMS)).isEmpty());
    }

    private static List<String> uids(List<SimulatedCluster> members, ResourceType type) {
        return members.stream()
                .flatMap(member ->
                        member
                                .store()
                                .list(type, Namespace.of("default"), ReadConsistency.LOCAL)
                                .items()
                                .stream())
                .map(object -> object.content().uid())
                .toList();
    }

    private String portolan(Object... arguments) {
        ConfiguredNode.CommandResult result = node.runAsAdmin(arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output().strip();
    }

    private void apply(String manifest) {
        try (ControlClient admin = client()) {
            new KubectlApply(admin).apply(KubectlApply.read("the test", manifest).getFirst());
        }
    }

    private ControlClient client() {
        return new ControlClient(UserKubeconfig.find(node.kubeconfig().toString(), Map.of()));
    }

    private static void eventually(ThrowingRunnable assertions) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(assertions);
    }
}
