package dev.portolan.replication.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RecoveryOperation.Phase;
import dev.portolan.replication.fake.ReplicationTestbed;
import dev.portolan.replication.lease.VolumeLease;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Tests RecoveryOperations and the reported loss with real agents, directories and sockets. */
@Timeout(90)
@Tag("slow")
class RecoveryOperationIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir Path root;

    @Test
    void relocationSeedsItsTargetLosesNothingAndSticksUntilAFailback() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon", "zrh");
                var fra = new WriterPod(federation, "fra")) {
            protect(federation);
            assertThat(federation.status().replicas())
                    .noneMatch(replica -> replica.member().value().equals("zrh"));

            federation.request("move", "'type': 'Relocate', 'target': 'zrh', 'expectedEpoch': 1");
            federation.request("second", "'type': 'Relocate', 'target': 'lon'");

            assertThat(awaitEnd(federation, "second").reason()).isEqualTo("Conflict");
            Recovery move = awaitEnd(federation, "move").recovery().orElseThrow();
            assertThat(move.describe())
                    .startsWith("relocate from fra to zrh took")
                    .endsWith("nothing is lost");
            assertThat(Files.readAllBytes(WriterPod.journalOf(federation, "zrh")))
                    .isEqualTo(fra.content());
            federation.startLeader(2);
            assertThat(move.outageStart()).contains(move.startTime());
            federation.reportPods("zrh", 1, 1);
            await().atMost(TIMEOUT)
                    .until(() ->
                            federation
                                    .status()
                                    .lastRecovery()
                                    .flatMap(Recovery::outageSeconds)
                                    .isPresent());
            await().during(Duration.ofSeconds(3))
                    .atMost(TIMEOUT)
                    .until(() -> federation.status().epoch().equals(new Epoch(2)));
            assertThat(federation.status().failbackSuspended()).contains(new ClusterName("fra"));

            federation.request("back", "'type': 'Failback'");

            assertThat(awaitEnd(federation, "back").message())
                    .startsWith("failback from zrh to fra");
            assertThat(federation.status().failbackSuspended()).isEmpty();
        }
    }

    @Test
    void thePhaseFollowsThePodsAndAnOutageLastsUntilOneIsReady() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var fra = new WriterPod(federation, "fra")) {
            protect(federation);
            federation.reportPods("fra", 0, 1);
            awaitPhase(federation, "Unavailable");
            assertThat(federation.status().reason()).startsWith("no pod is ready in fra");
            federation.reportPods("fra", 0, 0);
            awaitPhase(federation, "Stopped");
            federation.reportPods("fra", 1, 1);
            awaitPhase(federation, "Protected");

            federation.isolate("fra");
            await().atMost(TIMEOUT).until(() -> federation.status().lastRecovery().isPresent());
            assertThat(federation.status().phase()).isEqualTo("Unavailable");
            assertThat(federation.status().lastRecovery().flatMap(Recovery::outageSeconds))
                    .isEmpty();
            Instant ready = federation.now();
            federation.reportPods("lon", 1, 1);
            await().atMost(TIMEOUT)
                    .until(() ->
                            federation.events().stream()
                                    .anyMatch(event -> event.startsWith("OutageEnded")));

            Recovery failover = federation.status().lastRecovery().orElseThrow();
            Instant start = failover.outageStart().orElseThrow();
            assertThat(start)
                    .isEqualTo(failover.lostAfter().orElseThrow())
                    .isBefore(fra.writeTimes().getLast());
            assertThat(start.plusSeconds(failover.outageSeconds().orElseThrow())).isAfter(ready);
            assertThat(federation.events()).containsOnlyOnce("Recovered: " + failover.describe());
        }
    }

    private static void awaitPhase(ReplicationTestbed federation, String phase) {
        await().atMost(TIMEOUT).until(() -> federation.status().phase(), phase::equals);
    }

    @Test
    void reportedLossCoversEveryLostWriteAcrossLeaderChanges() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var fra = new WriterPod(federation, "fra")) {
            protect(federation);
            federation.isolate("fra");
            await().atMost(TIMEOUT).until(() -> federation.status().recovery().isPresent());
            federation.startLeader(2);
            await().atMost(TIMEOUT).until(() -> federation.status().lastRecovery().isPresent());

            Recovery recovery = federation.status().lastRecovery().orElseThrow();
            int survived = Files.readAllLines(WriterPod.journalOf(federation, "lon")).size();
            List<Instant> lost = fra.writeTimes().stream().skip(survived).toList();
            assertThat(lost)
                    .isNotEmpty()
                    .allSatisfy(time ->
                            assertThat(time)
                                    .isBetween(
                                            recovery.lostAfter().orElseThrow(),
                                            recovery.lostUntil().orElseThrow()));
            assertThat(Duration.between(lost.getFirst(), lost.getLast()))
                    .isLessThanOrEqualTo(
                            Duration.ofSeconds(recovery.maxLossSeconds().orElseThrow()));
            await().atMost(TIMEOUT)
                    .until(() -> federation.events().contains("Recovered: " + recovery.describe()));
        }
    }

    @Test
    void failoverSupersedesARelocationAndFencesARunningPrimary() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon", "zrh");
                var fra = new WriterPod(federation, "fra")) {
            protect(federation);
            federation.agent("zrh").close();
            federation.request("move", "'type': 'Relocate', 'target': 'zrh'");
            await().atMost(TIMEOUT)
                    .until(() -> federation.operation("move").reason().equals("Seeding"));

            federation.request("urgent", "'type': 'Failover', 'acceptDataLoss': true");

            assertThat(awaitEnd(federation, "move").reason()).isEqualTo("Superseded");
            RecoveryOperation.Status failover = awaitEnd(federation, "urgent");
            assertThat(failover.message()).startsWith("failover from fra to lon");
            assertThat(fra.writeTimes().getLast())
                    .isBefore(failover.recovery().flatMap(Recovery::lostUntil).orElseThrow());
        }
    }

    @Test
    void relocationFailsAndThePrimaryResumesIfTheFinalSnapshotDoesNotArrive() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var fra = new WriterPod(federation, "fra")) {
            protect(federation);
            federation.cutTransfers("fra");

            federation.request("move", "'type': 'Relocate'");

            assertThat(awaitEnd(federation, "move").message())
                    .contains("fra stays primary", "not acknowledged");
            await().atMost(TIMEOUT)
                    .until(() ->
                            fra.epochs().contains(new Epoch(2))
                                    && federation.status().recovery().isEmpty());
            assertThat(federation.status().lastRecovery()).isEmpty();
        }
    }

    @Test
    void aHandOverIsAbandonedIfAdmissionDeniesTheTargetsCopy() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var _ = new WriterPod(federation, "fra")) {
            protect(federation);
            federation.cutTransfers("fra");
            federation.request("move", "'type': 'Relocate'");
            await().atMost(TIMEOUT).until(() -> federation.status().recovery().isPresent());

            federation.admitOverridesWith((_, _, _) -> Optional.of("no labels"));
            federation.startLeader(2);

            assertThat(awaitEnd(federation, "move").message())
                    .contains("fra stays primary", "member lon: no labels");
        }
    }

    @Test
    void attestationUnblocksAFailoverWhoseFencingIsUnverified() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var _ = new WriterPod(federation, "fra")) {
            protect(federation);
            federation.stopLeader();
            federation.isolate("fra");
            federation.loseLease();
            federation.startLeader(2);
            federation.request("plain", "'type': 'Failover', 'acceptDataLoss': true");
            await().atMost(TIMEOUT)
                    .until(() ->
                            federation
                                    .operation("plain")
                                    .message()
                                    .contains("--attest-stopped fra"));
            assertThat(federation.operation("plain").reason()).isEqualTo("FencingUnverified");

            federation.request(
                    "attested",
                    "'type': 'Failover', 'acceptDataLoss': true, 'attestStopped': 'fra'");

            assertThat(awaitEnd(federation, "attested").message())
                    .startsWith("failover from fra to lon");
            assertThat(federation.operation("plain").reason()).isEqualTo("Superseded");
        }
    }

    @Test
    void anAdmittedFailoverEndsIfAnOverrideRenumbersThePodsOfItsTarget() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var _ = new WriterPod(federation, "fra")) {
            protect(federation);
            federation.stopLeader();
            federation.isolate("fra");
            VolumeLease lease = federation.lease();
            federation.loseLease();
            federation.startLeader(2);
            federation.request("force", "'type': 'Failover', 'acceptDataLoss': true");
            await().atMost(TIMEOUT)
                    .until(() ->
                            federation.operation("force").reason().equals("FencingUnverified"));

            federation.renumberIn("lon");
            federation.stopLeader();
            federation.putLease(lease);
            federation.startLeader(3);

            assertThat(awaitEnd(federation, "force").message()).contains("ordinals in lon");
            assertThat(federation.operation("force").reason()).isEqualTo("InvalidTarget");
            assertThat(federation.backup().orElseThrow().primary().value()).isEqualTo("fra");
        }
    }

    @Test
    void badRequestsFailWithOneReasonAndMoveNothing() throws Exception {
        Map<String, String> requests =
                Map.of(
                        "StaleEpoch", "'type': 'Relocate', 'expectedEpoch': 7",
                        "DataLossNotAccepted", "'type': 'Failover'",
                        "TargetNotReady", "'type': 'Relocate', 'target': 'nowhere'",
                        "NoReplica", "'type': 'Failover', 'acceptDataLoss': true, 'target': 'zrh'",
                        "InvalidTarget",
                                "'type': 'Failover', 'acceptDataLoss': true, 'attestStopped':"
                                        + " 'lon'",
                        "NotFound", "'type': 'Relocate', 'application': 'missing'");
        try (var federation = new ReplicationTestbed(root, "fra", "lon", "zrh");
                var fra = new WriterPod(federation, "fra")) {
            protect(federation);
            requests.forEach((reason, spec) -> {
                String name = reason.toLowerCase(Locale.ROOT);
                federation.request(name, spec);
                RecoveryOperation.Status status = awaitEnd(federation, name);
                assertThat(status.phase()).isEqualTo(Phase.Failed);
                assertThat(status.reason()).isEqualTo(reason);
            });
            assertThat(fra.epochs()).contains(new Epoch(1)).doesNotContain(new Epoch(2));
        }
    }

    @Test
    void aFailoverOutlastsAFailedReadOfItsTarget() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var _ = new WriterPod(federation, "fra")) {
            protect(federation);
            federation.member("lon").setReachable(false);
            federation.request(
                    "now", "'type': 'Failover', 'target': 'lon', 'acceptDataLoss': true");
            await().atMost(TIMEOUT).until(() -> !federation.operation("now").reason().isEmpty());
            federation.member("lon").setReachable(true);

            await().atMost(TIMEOUT).until(() -> federation.operation("now").hasEnded());
            assertThat(federation.operation("now").reason()).isEqualTo("Completed");
        }
    }

    private static void protect(ReplicationTestbed federation) {
        federation.protect("fra", "fra");
        await().atMost(TIMEOUT).until(() -> federation.status().phase().equals("Protected"));
    }

    private static RecoveryOperation.Status awaitEnd(ReplicationTestbed federation, String name) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(federation.operation(name).hasEnded())
                                .as("%s %s", federation.operation(name), federation.events())
                                .isTrue());
        return federation.operation(name);
    }
}
