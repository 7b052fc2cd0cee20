package dev.portolan.replication.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.ReplicaStatus;
import dev.portolan.model.volume.SnapshotHooks;
import dev.portolan.replication.agent.VolumeAgent;
import dev.portolan.replication.fake.ReplicationTestbed;
import dev.portolan.replication.lease.VolumeLease;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Tests which members and Leases the controller uses for an application. */
@Timeout(60)
class MemberRolesIT {
    @TempDir Path root;

    @ParameterizedTest
    @ValueSource(strings = {"fra", "lon"})
    void aStalledWatchCausesReadsAndNoFalseAlarm(String member) throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon")) {
            protect(federation);
            awaitSnapshots(federation, 2);

            federation.member(member).stallWatch();
            federation.member(member).reads().set(0);

            await().until(() -> federation.member(member).reads().get() >= 5);
            awaitSnapshots(federation, 1);
            assertThat(federation.status().phase()).isEqualTo("Protected");
            assertThat(federation.events()).noneMatch(event -> event.startsWith("Degraded"));
        }
    }

    @Test
    void aPrimaryWithoutAWitnessKeepsItsLeaseWhenThePolicyIsDeleted() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon")) {
            protect(federation);
            awaitSnapshots(federation, 1);

            federation.remove(ResourceKey.of(ResourceType.REPLICATION_POLICIES, "tight"));
            federation.isolate("lon");

            TestbedProbes.awaitStatus(federation, status -> status.hasReason("NoPolicy"));
            // Two leases.
            await().during(Duration.ofSeconds(4))
                    .atMost(Duration.ofSeconds(20))
                    .until(() ->
                            federation.member("fra").listGroups().getFirst().status().writable());
        }
    }

    @Test
    void theRenewalOfALeaseSendsNoForgedSpecToAnotherMember() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon")) {
            protect(federation);
            awaitSnapshots(federation, 1);
            federation.remove(ResourceKey.of(ResourceType.REPLICATION_POLICIES, "tight"));
            TestbedProbes.awaitStatus(federation, status -> status.hasReason("NoPolicy"));
            Set<Long> intervals = ConcurrentHashMap.newKeySet();
            federation.member("lon").beforeApply(spec -> intervals.add(spec.intervalSeconds()));

            // A renewal that is under way may overwrite a forgery, so it is repeated.
            await().during(Duration.ofSeconds(2))
                    .until(() -> {
                        federation
                                .member("fra")
                                .forgeSpecs(spec ->
                                        spec.put("primary", "lon")
                                                .put("intervalSeconds", 666)
                                                .put("renewed", 0));
                        return true;
                    });

            assertThat(intervals).doesNotContain(666L);
        }
    }

    private static void awaitSnapshots(ReplicationTestbed federation, int count) {
        long first = federation.status().replicas().getFirst().generation().value();
        TestbedProbes.awaitStatus(
                federation,
                status -> status.replicas().getFirst().generation().value() >= first + count);
    }

    @Test
    void noMemberIsReadWhileTheApplicationIsAtRest() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon", "vir")) {
            protect(federation);
            List<AtomicInteger> reads =
                    Stream.of("fra", "lon", "vir")
                            .map(name -> federation.member(name).reads())
                            .toList();

            // A slow machine may make a snapshot late, which ends the rest.
            await().atMost(Duration.ofSeconds(40))
                    .pollInSameThread()
                    .untilAsserted(() -> {
                        reads.forEach(count -> count.set(0));
                        awaitSnapshots(federation, 2);
                        assertThat(reads).allMatch(count -> count.get() == 0);
                    });

            federation.editPolicy(spec -> spec.put("replicas", 2));
            await().until(() -> !federation.member("vir").listGroups().isEmpty());
        }
    }

    @Test
    void withoutAPlacementPolicyNoReplicaIsPromoted() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon")) {
            protect(federation);
            federation.deselect();
            federation.startLeader(2);

            federation.isolate("fra");

            TestbedProbes.awaitStatus(
                    federation,
                    status ->
                            status.phase().equals("Fenced")
                                    && status.reason().contains("no policy places"));
            assertThat(federation.backup().orElseThrow().primary().value()).isEqualTo("fra");
        }
    }

    @Test
    void aReplicaOnAForbiddenMemberIsKeptButNotPromoted() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon")) {
            protect(federation);

            federation.refuse("lon", PlacementVerdict.NOT_PERMITTED);
            federation.startLeader(2);
            TestbedProbes.awaitStatus(
                    federation,
                    status ->
                            status.phase().equals("Degraded")
                                    && status.reason().contains("refuses lon"));
            federation.isolate("fra");
            TestbedProbes.awaitStatus(
                    federation,
                    status ->
                            status.phase().equals("Fenced")
                                    && status.reason().contains("refuses lon"));

            assertThat(federation.backup().orElseThrow().primary().value()).isEqualTo("fra");
            assertThat(federation.status().replicas())
                    .singleElement()
                    .matches(ReplicaStatus::verified);
        }
    }

    @ParameterizedTest
    @CsvSource({"StatefulSet, fra", "ConfigMap, lon"})
    void aDeniedCopyDegradesButOnlyThatOfTheWorkloadStopsAFailover(String kind, String primary)
            throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon", "par")) {
            protect(federation);
            Set<String> checked = ConcurrentHashMap.newKeySet();

            federation.admitOverridesWith((template, _, member) -> {
                checked.add(member.name().value());
                return Optional.of("no labels").filter(_ -> template.kind().equals(kind));
            });
            federation.startLeader(2);
            TestbedProbes.awaitStatus(
                    federation,
                    status ->
                            status.phase().equals("Degraded")
                                    && status.reason().contains("member lon: no labels"));
            assertThat(checked).containsExactly("lon");

            federation.request("move", "'type': 'Relocate', 'target': 'par'");
            await().until(() -> federation.operation("move").hasEnded());
            assertThat(federation.operation("move").message()).contains("member par: no labels");

            federation.isolate("fra");
            TestbedProbes.awaitStatus(
                    federation,
                    status ->
                            status.reason().contains("may run the workload; override")
                                    || status.phase().equals("FailingOver"));
            // The status of a move is stored before its grant.
            await().until(() ->
                    federation.backup().orElseThrow().primary().value().equals(primary));
        }
    }

    @Test
    void aHangingAdmissionDelaysMovesButNotThePrimary() throws Exception {
        var verdict = new CompletableFuture<Optional<String>>();
        try (var federation = new ReplicationTestbed(root, "fra", "lon")) {
            protect(federation);
            federation.admitOverridesWith((_, _, _) -> verdict.join());
            federation.startLeader(2);

            federation.request("move", "'type': 'Relocate', 'target': 'lon'");
            awaitSnapshots(federation, 3);
            assertThat(federation.operation("move").phase())
                    .isEqualTo(RecoveryOperation.Phase.Pending);

            federation.isolate("fra");
            TestbedProbes.awaitStatus(
                    federation,
                    status -> status.reason().contains("admission is checking the copy for lon"));
            verdict.complete(Optional.empty());
            await().until(() -> federation.backup().orElseThrow().primary().value().equals("lon"));
        } finally {
            verdict.complete(Optional.empty());
        }
    }

    @Test
    void aRevokedMemberKeepsTheHooksThatItHas() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon")) {
            protect(federation);
            federation.permitOnly("fra");
            setHook(federation, "old");
            await().until(() -> hookIn(federation, "fra").equals(List.of("old")));

            federation.permitOnly("lon");
            setHook(federation, "new");
            await().until(() -> hookIn(federation, "lon").equals(List.of("new")));
            awaitSnapshots(federation, 1);
            assertThat(hookIn(federation, "fra")).containsExactly("old");
            await().until(() -> federation.conditionReasons().contains("HooksNotPermitted"));

            federation.remove(ReplicationTestbed.PLACEMENT_POLICY);
            awaitSnapshots(federation, 2);
            assertThat(hookIn(federation, "fra")).containsExactly("old");

            federation.permitOnly("fra");
            await().until(() -> hookIn(federation, "fra").equals(List.of("new")));
        }
    }

    private static void setHook(ReplicationTestbed federation, String command) {
        federation.editSpec(
                ReplicationTestbed.APPLICATION,
                spec ->
                        spec.putObject("hooks")
                                .put("timeout", "1s")
                                .putArray("before")
                                .add(command));
    }

    private static List<String> hookIn(ReplicationTestbed federation, String member) {
        return federation
                .member(member)
                .listGroups()
                .getFirst()
                .spec()
                .workload()
                .hooks()
                .map(SnapshotHooks::before)
                .orElse(List.of());
    }

    @Test
    void aMemberWhosePodsAnOverrideRenumbersDoesNotBecomePrimary() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon")) {
            federation.member("fra").createClaimDirectory(ReplicationTestbed.CLAIM);
            federation.renumberIn("fra");
            federation.protect("fra", "fra");
            TestbedProbes.awaitStatus(
                    federation, status -> status.reason().contains("ordinals in fra"));
            assertThat(federation.backup()).isEmpty();

            federation.renumberIn("lon");
            TestbedProbes.awaitStatus(
                    federation,
                    status ->
                            status.phase().equals("Degraded")
                                    && status.reason().contains("ordinals in lon"));
            federation.request("move", "'type': 'Relocate', 'target': 'lon'");
            await().until(() -> federation.operation("move").hasEnded());
            assertThat(federation.operation("move").reason()).isEqualTo("InvalidTarget");

            federation.isolate("fra");
            TestbedProbes.awaitStatus(
                    federation,
                    status ->
                            status.phase().equals("Fenced")
                                    && status.reason().contains("ordinals in lon"));
            federation.request(
                    "force", "'type': 'Failover', 'target': 'lon', 'acceptDataLoss': true");
            await().until(() -> federation.operation("force").hasEnded());
            assertThat(federation.operation("force").reason()).isEqualTo("InvalidTarget");
            assertThat(federation.operation("force").message()).contains("ordinals in lon");
            assertThat(federation.backup().orElseThrow().primary().value()).isEqualTo("fra");
        }
    }

    @Test
    void aReplicaWithoutRoomIsKeptButDegradesAndTakesOverOnlyFromALostPrimary() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon", "vir")) {
            protect(federation);

            federation.refuse("lon", "nodes");
            federation.startLeader(2);
            TestbedProbes.awaitStatus(
                    federation,
                    status ->
                            status.phase().equals("Degraded")
                                    && status.reason()
                                            .startsWith("lon could not run the workload"));
            for (String type : List.of("Relocate", "Failover")) {
                federation.request(
                        type, "'type': '" + type + "', 'target': 'lon', 'acceptDataLoss': true");
                await().until(() -> federation.operation(type).hasEnded());
                assertThat(federation.operation(type).reason()).isEqualTo("InvalidTarget");
            }
            assertThat(federation.status().epoch()).isEqualTo(new Epoch(1));

            federation.isolate("fra");
            TestbedProbes.awaitStatus(
                    federation, status -> status.primary().orElseThrow().value().equals("lon"));
        }
    }

    @Test
    void aNewReplicaGoesToAMemberWithoutRoomOnlyForWantOfAnother() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon", "vir")) {
            federation.refuse("lon", "capacity");
            protect(federation);
            assertThat(federation.status().replicas())
                    .extracting(replica -> replica.member().value())
                    .containsExactly("vir");

            federation.editPolicy(spec -> spec.put("replicas", 2));

            TestbedProbes.awaitStatus(federation, status -> status.replicas().size() == 2);
        }
    }

    @Test
    void aReplicaLeavesADrainedMember() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon", "vir")) {
            protect(federation);

            federation.refuse("lon", PlacementVerdict.TAINTED);
            federation.startLeader(2);

            TestbedProbes.awaitStatus(
                    federation,
                    status -> status.replicas().getFirst().member().value().equals("vir"));
        }
    }

    @Test
    @Tag("slow")
    void aFormerReplicaWithAnOldCopyIsNotPreferredToACurrentOneWithAnObstacle() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon", "vir")) {
            protect(federation);
            federation.refuse("lon", PlacementVerdict.TAINTED);
            federation.startLeader(2);
            TestbedProbes.awaitStatus(
                    federation,
                    status -> status.replicas().getFirst().member().value().equals("vir"));
            Instant stale = federation.now().plusSeconds(10);
            TestbedProbes.awaitStatus(
                    federation,
                    status ->
                            status.replicas()
                                    .getFirst()
                                    .cutTime()
                                    .filter(stale::isBefore)
                                    .isPresent());
            federation.refuse("lon", "");
            federation.startLeader(3);
            federation.member("vir").createClaimDirectory(ReplicationTestbed.CLAIM);
            federation.member("vir").beginDeletion(ReplicationTestbed.CLAIM);
            TestbedProbes.awaitStatus(
                    federation, status -> status.reason().contains("is being deleted"));

            federation.isolate("fra");

            // The status records a failover before its grant is committed.
            await().atMost(Duration.ofSeconds(20))
                    .until(() -> federation.backup().orElseThrow().epoch().value() > 1);
            assertThat(federation.backup().orElseThrow().primary().value()).isEqualTo("vir");
        }
    }

    @Test
    void aLeaseThatRecordsAnotherGroupIsNeitherUsedNorDeleted() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon")) {
            var foreign =
                    new VolumeLease(
                            GroupName.parse("shop/other/data"),
                            new Epoch(1),
                            new ClusterName("lon"),
                            List.of());
            federation.putLease(foreign);

            federation.protect("fra", "fra");
            await().until(() -> federation.member("fra").reads().get() >= 5);
            assertThat(federation.member("fra").listGroups()).isEmpty();
            federation.deleteApplication();
            await().until(() -> !federation.applicationExists());

            assertThat(federation.lease()).isEqualTo(foreign);
        }
    }

    @Test
    void aPurgeLeavesNothingOnANode() throws Exception {
        Path directory;
        try (var federation = new ReplicationTestbed(root, "fra", "lon")) {
            protect(federation);
            directory = federation.dataDirectory("lon");
        }

        VolumeAgent.purge(directory);

        assertThat(directory).isEmptyDirectory();
    }

    private static void protect(ReplicationTestbed federation) {
        federation.member("fra").createClaimDirectory(ReplicationTestbed.CLAIM);
        federation.protect("fra", "fra");
        TestbedProbes.awaitStatus(federation, status -> status.phase().equals("Protected"));
    }
}
