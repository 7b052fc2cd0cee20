package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.recovery.RecoveryClient;
import dev.portolan.daemon.command.CliFixture.CommandResult;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.version.PortolanVersion;
import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.simulator.SimulatedFleetSpec;
import dev.portolan.simulator.journal.PodJournalWriter;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests {@code portolan dr} against a running federation of simulated members. */
@Timeout(200)
@Tag("slow")
class DrCommandIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int NETWORK_OCTET = 39;
    private static final Namespace SHOP = Namespace.of("shop");

    private static final String POLICIES =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: ReplicationPolicy
            metadata: {name: manual}
            spec: {rpo: 5s, topologyKey: cluster, fencing: {leaseTtl: 4s}, retention: {latest: 50}}
            """;

    private static final String APPLICATION =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: ProtectedApplication
            metadata: {name: %1$s}
            spec:
              policy: manual
              preferredMember: %2$s
              dependsOn: [%3$s]
              workload: {apiVersion: apps/v1, kind: StatefulSet, name: %1$s}
            ---
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: %1$s}
            spec:
              resourceSelectors: [{apiVersion: apps/v1, kind: StatefulSet, name: %1$s}]
              replicas: {mode: Divide, division: Pack}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: %1$s}
            spec:
              serviceName: %1$s
              selector: {matchLabels: {app: %1$s}}
              template:
                metadata:
                  labels: {app: %1$s}
                  annotations: {simulator.portolan.dev/journal: data, simulator.portolan.dev/journal-interval-ms: "20"}
                spec:
                  containers:
                    - name: main
                      image: registry.example.org/db:1
                      volumeMounts: [{name: data, mountPath: /data}]
              volumeClaimTemplates:
                - metadata: {name: data}
                  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """;

    @Test
    void movesApplicationsInOrderAndReportsTheLoss() throws Exception {
        SimulatedFleetSpec fleet = SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET);
        try (TestFederation federation = TestFederation.start(fleet, 1)) {
            String home = fleet.members().getFirst().name().value();
            String away = fleet.members().getLast().name().value();
            federation.apply(Namespace.NONE, POLICIES);
            federation.apply(
                    Namespace.NONE, "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}");
            federation.apply(SHOP, APPLICATION.formatted("db", home, ""));
            federation.apply(SHOP, APPLICATION.formatted("cart", home, "db"));
            awaitProtected(federation, "db", home);
            awaitProtected(federation, "cart", home);
            await().atMost(TIMEOUT).untilAsserted(() -> assertStatusShowsVersions(federation));

            assertThat(dr(federation, 0, "plan", "--from", home).out())
                    .containsSubsequence(
                            "1", "shop/db", away, "writes acknowledged after", "2", "shop/cart");
            assertThat(dr(federation, 1, "failover", "db", "--to", "nowhere", "--yes").out())
                    .contains("nowhere is not a ready member");

            for (String move : List.of("failover", "relocate", "drill")) {
                assertOutcomeUnknown(federation, move + " db");
            }
            assertThat(dr(federation, 1, "drill", "--from", home, "--yes").out())
                    .containsSubsequence(
                            "shop/db",
                            "no volume agent that serves drills",
                            "it depends on shop/db, whose drill failed");

            assertThat(dr(federation, 0, "relocate", "--from", home, "--yes").out())
                    .containsSubsequence(
                            "shop/db  Completed: relocate",
                            "nothing is lost",
                            "shop/cart  created",
                            "shop/cart  the application was down for at most",
                            "2 of 2 succeeded");
            assertThat(dr(federation, 0, "status").out())
                    .contains("Automatic failback to " + home + " is suspended");

            assertOutcomeUnknown(federation, "failback db");
            assertThat(dr(federation, 0, "failback", "db", "--yes").out())
                    .contains("failback from " + away + " to " + home);
            awaitProtected(federation, "db", home);

            // The old primary has writes to keep only if its pod is writing during the failover.
            Path journal =
                    federation
                            .fleet()
                            .members()
                            .getFirst()
                            .claimDirectory(SHOP, "data-db-0")
                            .resolve(PodJournalWriter.FILE_NAME);
            long restoredBytes = Files.size(journal);
            await().atMost(TIMEOUT).until(() -> Files.size(journal) > restoredBytes);

            Document result =
                    Document.parse(
                            dr(federation, 0, "failover", "db", "--yes", "-o", "json").out());
            Recovery recovery = status(federation, "db").lastRecovery().orElseThrow();
            assertThat(recovery.maxLossSeconds().orElseThrow()).isPositive();
            assertThat(result.items("outcomes").getFirst().path("message").asText())
                    .isEqualTo(recovery.describe());
            assertThat(result.items("outcomes").getFirst().at("/recovery/outageSeconds").asLong())
                    .as("the command waits for a pod")
                    .isEqualTo(recovery.outageSeconds().orElseThrow());
            await().atMost(TIMEOUT)
                    .until(() ->
                            metrics(federation)
                                    .contains(
                                            "portolan_dr_last_recovery_outage_seconds{application=\"db\""));
            assertThat(dr(federation, 0, "status", "db").out())
                    .contains(
                            recovery.describe(),
                            "Whole outage: the application was down for at most");
            await().atMost(TIMEOUT)
                    .until(() ->
                            federation
                                    .warnings(SHOP, "db", "Recovered")
                                    .contains(recovery.describe()));
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(metrics(federation))
                                    .containsPattern(
                                            "portolan_dr_lag_seconds\\{application=\"cart\",member=\""
                                                    + home)
                                    .contains(
                                            "portolan_dr_rpo_target_seconds{application=\"db\",namespace=\"shop\"}"
                                                + " 5.0",
                                            "portolan_dr_last_recovery_max_loss_seconds{application=\"db\",namespace=\"shop\",type=\"Failover\"}"
                                                + " "
                                                    + recovery.maxLossSeconds().orElseThrow()));

            await().atMost(TIMEOUT).until(() -> !status(federation, "db").divergences().isEmpty());
            Divergence.Located kept = status(federation, "db").divergences().getFirst();
            assertThat(kept.member().value()).isEqualTo(home);
            assertThat(kept.bytes()).isPositive();
            assertThat(Path.of(kept.path())).isNotEmptyDirectory();
            assertThat(status(federation, "db").conditions())
                    .anyMatch(condition -> condition.type().equals("DivergenceRetained"));
            assertThat(dr(federation, 0, "status", "db").out())
                    .contains(
                            kept.path(), "portolan dr discard db -n shop --epoch " + kept.epoch());
            dr(federation, 1, "discard", "db", "--epoch", "99", "--yes");
            assertOutcomeUnknown(federation, "discard db");
            dr(federation, 0, "discard", "db", "--yes");
            await().atMost(TIMEOUT).until(() -> status(federation, "db").divergences().isEmpty());
            assertThat(Path.of(kept.path())).doesNotExist();

            awaitProtected(federation, "cart", away);
            RestorePoint point =
                    status(federation, "cart").restorePoints().get("default").getFirst();
            assertThat(dr(federation, 0, "restore", "cart", "--list").out())
                    .contains(point.time().toString());
            assertOutcomeUnknown(federation, "restore cart --generation " + point.generation());
            assertWarnsOfAStaleListOfBackups(federation);
            assertThat(
                            dr(
                                            federation,
                                            1,
                                            "restore",
                                            "cart",
                                            "--as-of",
                                            "2001-01-01T00:00:00+01:00")
                                    .err())
                    .contains("retains no generation at or before 2000-12-31T23:00:00Z");
            assertThat(
                            dr(
                                            federation,
                                            0,
                                            "restore",
                                            "cart",
                                            "--generation",
                                            point.generation().toString(),
                                            "--yes")
                                    .out())
                    .containsSubsequence(
                            "loses all writes acknowledged after " + point.time(),
                            "Completed: restore on " + away);

            assertThat(leave(federation, 1, "unjoin", away))
                    .contains(away + " is the primary of shop/cart, shop/db");
            assertThat(leave(federation, 1, "unjoin", home, "--force"))
                    .contains(
                            "the only replica of shop/db",
                            "--destroy-copies",
                            "Nothing was changed");
            assertThat(leave(federation, 1, "drain", away))
                    .contains("cannot leave", "statefulset/db");
            assertThat(federation.placement(SHOP, "db-statefulset").orElseThrow().spec().clusters())
                    .singleElement()
                    .matches(share -> share.cluster().value().equals(away));

            String namespace = "/api/v1/namespaces/shop";
            ControlClient.require(federation.client().send("DELETE", namespace, "", ""), "delete");
            await().atMost(TIMEOUT).until(() -> federation.client().find(namespace).isEmpty());
            await().atMost(TIMEOUT)
                    .until(() -> dr(federation, 0, "retained").out().lines().count() == 5);
            assertThat(dr(federation, 1, "purge", "nothing", "--yes").err())
                    .contains("no snapshots of shop/nothing");
            assertThat(dr(federation, 0, "purge", "db", "--yes").out())
                    .containsSubsequence("deleted for good", "shop/db", "purged");
            assertThat(dr(federation, 0, "retained").out())
                    .containsPattern("shop/cart .* " + away + " in epoch \\d")
                    .doesNotContain("shop/db");

            assertThat(leave(federation, 1, "unjoin", home))
                    .contains("the retained snapshots of shop/cart");
            assertThat(leave(federation, 0, "unjoin", home, "--destroy-copies"))
                    .containsSubsequence(
                            "shop/cart", "has left", "--member-kubeconfig FILE --destroy-copies");
        }
    }

    private static void assertOutcomeUnknown(TestFederation federation, String command)
            throws IOException {
        try (var proxy =
                new ResponseDroppingProxy(
                        federation.kubeconfig(), 0, ResponseDroppingProxy.Writes.LOST)) {
            CommandResult result = proxy.run("dr " + command + " -n shop --yes -o json");
            assertThat(result.exitCode()).as("%s", result).isEqualTo(4);
            assertThat(result.err())
                    .containsSubsequence("The change may have been made", "To check, run");
        }
    }

    private static String metrics(TestFederation federation) throws IOException {
        try (var client =
                new KubernetesClientBuilder()
                        .withConfig(
                                Config.fromKubeconfig(Files.readString(federation.kubeconfig())))
                        .build()) {
            return client.raw("/metrics");
        }
    }

    private static void awaitProtected(TestFederation federation, String name, String primary) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    ProtectedApplication.Status status = status(federation, name);
                    assertThat(status.phase()).as("%s", status).isEqualTo("Protected");
                    assertThat(status.primary()).contains(new ClusterName(primary));
                });
    }

    private static ProtectedApplication.Status status(TestFederation federation, String name) {
        return new RecoveryClient(federation.client()).application(SHOP, name).status();
    }

    /** Runs a command that takes work off a member, and returns all of its output. */
    private static String leave(TestFederation federation, int exitCode, String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.add("--kubeconfig=" + federation.kubeconfig());
        line.add("--grpc-port=" + federation.nodes().getFirst().grpc().port());
        CommandResult result = CliFixture.run(line.toArray(String[]::new));
        assertThat(result.exitCode()).as("%s", result).isEqualTo(exitCode);
        return result.out() + result.err();
    }

    private static void assertWarnsOfAStaleListOfBackups(TestFederation federation) {
        assertThat(dr(federation, 0, "backups").err()).isEmpty();
        federation.apply(
                Namespace.NONE,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: BackupLocation
                metadata: {name: offsite}
                spec: {s3: {bucket: backups}, credentialsRef: {namespace: portolan-system, name: absent}}
                """);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(dr(federation, 0, "backups").err())
                                .contains(
                                        "BackupLocation offsite may be out of date",
                                        "portolan-system/absent"));
    }

    private static void assertStatusShowsVersions(TestFederation federation) {
        CommandResult status =
                CliFixture.run(
                        "status",
                        "--kubeconfig=" + federation.kubeconfig(),
                        "--grpc-port=" + federation.nodes().getFirst().grpc().port(),
                        "-o",
                        "json");

        Document versions = Document.parse(status.out());
        assertThat(versions.items("versions", "controlNodes", PortolanVersion.CURRENT)).hasSize(1);
        assertThat(versions.items("versions", "volumeAgents", PortolanVersion.CURRENT)).hasSize(2);
    }

    private static CommandResult dr(TestFederation federation, int exitCode, String... arguments) {
        List<String> line = new ArrayList<>(List.of("dr"));
        line.addAll(List.of(arguments));
        line.addAll(List.of("-n", "shop", "--kubeconfig", federation.kubeconfig().toString()));
        CommandResult result = CliFixture.run(line.toArray(String[]::new));
        assertThat(result.exitCode()).as("%s", result).isEqualTo(exitCode);
        return result;
    }
}
