package dev.portolan.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.config.PortolanConfig.Engine;
import dev.portolan.daemon.CpuLock;
import dev.portolan.daemon.node.InProcessNodes;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.daemon.telemetry.MonitoringFiles;
import dev.portolan.model.fixture.PrometheusScraper;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.DrillResult;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs the demo's outage under a real Prometheus with the shipped alert rules. The story takes
 * about a minute, so each rule waits as many seconds as it would wait minutes; the expressions are
 * unchanged.
 */
@Tag("long")
@ExtendWith(CpuLock.class)
class OutageAlertsIT {
    private static final int NETWORK_OCTET = 72;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** Longer than the longest wait of a rule. */
    private static final Duration HEALTHY_PERIOD = Duration.ofSeconds(35);

    private static final String FIRING = "ALERTS{alertstate=\"firing\"}";
    private static final String EVER_FIRED = "count_over_time(" + FIRING + "[1h])";

    private final InProcessNodes demoNodes = new InProcessNodes(PortolanNode.LoopTiming.DEMO);

    @TempDir private Path directory;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void firesNoAlertWhileHealthyAndTheRightOnesInAnOutage() throws Exception {
        var output = new StringWriter();
        InstantSource clock = InstantSource.system();
        try (DemoFederation demo =
                DemoFederation.start(
                        new DemoOptions(1, Engine.EMBEDDED, true, Path.of("..", "deploy", "demo")),
                        demoNodes,
                        SimulatedFleetSpec.demo().onFreePorts(NETWORK_OCTET),
                        DemoFiles.create(),
                        new DemoNarrator(new PrintWriter(output), clock),
                        clock,
                        new SecureRandom())) {
            await().atMost(TIMEOUT)
                    .until(() -> database(demo).status().phase().equals("Protected"));

            try (var prometheus = startPrometheus(demoNodes.all())) {
                checkHealthy(prometheus);
                String primary = database(demo).status().primary().orElseThrow().value();
                assertThat(demo.runStory(TIMEOUT)).as(output.toString()).isTrue();
                checkOutage(prometheus, primary);
                checkRecoveryDashboardAndReference(prometheus, demo);
            }
        }
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void reportsTheLossOfTheQuorumAndDropsStaleGauges() throws Exception {
        try (var federation =
                        TestFederation.start(
                                SimulatedFleetSpec.demo().first(1).onFreePorts(NETWORK_OCTET), 3);
                var prometheus = startPrometheus(federation.nodes())) {
            await().atMost(TIMEOUT)
                    .until(() -> prometheus.query("portolan_member_ready").size() == 3);
            assertThat(prometheus.query("portolan_control_nodes")).contains("3");

            federation.nodes().get(1).close();
            federation.nodes().get(2).close();

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        assertThat(prometheus.labels(FIRING, "alertname"))
                                .contains("PortolanNoQuorum", "PortolanTargetDown");
                        assertThat(prometheus.query("portolan_member_ready")).isEmpty();
                    });
        }
    }

    private PrometheusScraper startPrometheus(List<PortolanNode> nodes) throws Exception {
        String rules = MonitoringFiles.rules().replaceAll("(?m)^( +for: \\d+)m$", "$1s");
        return PrometheusScraper.start(MonitoringFiles.targets(nodes), rules, directory);
    }

    private static void checkHealthy(PrometheusScraper prometheus) throws InterruptedException {
        await().atMost(TIMEOUT)
                .until(() -> prometheus.query("portolan_quorum").equals(List.of("1")));
        // Prometheus evaluates rules before it discovers its targets.
        await().atMost(TIMEOUT).until(() -> prometheus.query("ALERTS").isEmpty());
        Thread.sleep(HEALTHY_PERIOD);
        assertThat(
                        prometheus.labels(
                                "count_over_time("
                                        + FIRING
                                        + "["
                                        + HEALTHY_PERIOD.toSeconds()
                                        + "s])",
                                "alertname"))
                .isEmpty();
    }

    private static void checkOutage(PrometheusScraper prometheus, String primary)
            throws InterruptedException {
        assertThat(prometheus.labels(EVER_FIRED, "alertname"))
                .contains(
                        "PortolanMemberLost",
                        "PortolanApplicationDown",
                        "PortolanApplicationFailedOver")
                .isSubsetOf(
                        "PortolanMemberLost",
                        "PortolanApplicationDown",
                        "PortolanApplicationFailedOver",
                        // These depend on how long each step of the story takes.
                        "PortolanDown",
                        "PortolanMemberNotReady",
                        "PortolanRpoExceeded",
                        "PortolanApplicationUnprotected",
                        "PortolanApplicationDegraded",
                        "PortolanApplicationUnavailable",
                        "PortolanReplicasUnplaced",
                        "PortolanWorkloadsUnhealthy",
                        "PortolanPropagationStuck",
                        "PortolanMemberWritesFailing");
        assertThat(
                        prometheus.labels(
                                "count_over_time(ALERTS{alertname=\"PortolanMemberLost\"}[1h])",
                                "member"))
                .containsOnly(primary);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(prometheus.labels("ALERTS{severity=\"critical\"}", "alertname"))
                                .isEmpty());
    }

    private void checkRecoveryDashboardAndReference(
            PrometheusScraper prometheus, DemoFederation demo) throws Exception {
        recordDrill(demo);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(MonitoringFiles.queriesWithoutData(prometheus, "recovery"))
                            .isEmpty();
                });
        var expected = new TreeMap<>(MonitoringFiles.documented());
        // The demo has no admission policy, webhook, audit log, bucket, Vault, dnstap or rate
        // limit.
        expected.keySet()
                .removeAll(
                        Set.of(
                                "portolan_api_admission_policy_evaluations_total",
                                "portolan_api_admission_webhook_seconds",
                                "portolan_api_audit_dropped_events_total",
                                "portolan_backup_last_control_timestamp_seconds",
                                "portolan_backup_location_healthy",
                                "portolan_dr_backed_up",
                                "portolan_vault_healthy",
                                "portolan_dr_last_backup_timestamp_seconds",
                                "portolan_dns_dnstap_dropped_total",
                                "portolan_dns_udp_limited_total"));
        // The failback that follows the story ends this series at any moment.
        String outage = "portolan_dr_last_recovery_outage_seconds";
        assertThat(prometheus.query("max_over_time(" + outage + "[1h])")).isNotEmpty();
        var served = new TreeMap<>(MonitoringFiles.served(demoNodes.all()));
        served.putIfAbsent(outage, expected.get(outage));
        assertThat(served).containsExactlyInAnyOrderEntriesOf(expected);
    }

    /** Writes the result of a drill to the status, because simulated members cannot run one. */
    private void recordDrill(DemoFederation demo) {
        var result =
                new DrillResult(
                        demo.fleet().members().getLast().name(),
                        Instant.now(),
                        14,
                        Optional.of(3L),
                        Optional.of(true),
                        "");
        var key =
                new ResourceKey(
                        ResourceType.PROTECTED_APPLICATIONS, DemoFederationClient.SHOP, "orders");
        ResourceStore store = demoNodes.all().getFirst().control().store();
        await().atMost(TIMEOUT)
                .until(() -> {
                    StoredObject stored =
                            store.get(key, ReadConsistency.LINEARIZABLE).orElseThrow();
                    Document drilled =
                            stored.content()
                                    .edit(root ->
                                            root.withObject("/status")
                                                    .set(
                                                            "lastDrill",
                                                            Json.mapper().valueToTree(result)));
                    return store.write(Write.update(key, drilled, stored.revision()))
                            instanceof WriteOutcome.Written;
                });
    }

    private static ProtectedApplication database(DemoFederation demo) {
        return demo.federation().database().orElseThrow();
    }
}
