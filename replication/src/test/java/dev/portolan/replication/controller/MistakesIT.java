package dev.portolan.replication.controller;

import static dev.portolan.replication.controller.TestbedProbes.awaitStatus;
import static dev.portolan.replication.controller.TestbedProbes.store;
import static dev.portolan.replication.fake.ReplicationTestbed.CLAIM;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.VolumeAgent;
import dev.portolan.replication.fake.FakeVolumeMember;
import dev.portolan.replication.fake.ReplicationTestbed;
import dev.portolan.replication.generation.DurableFileOps;
import dev.portolan.replication.generation.StoreFixture;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Makes an operator's mistakes, with real agents, directories and sockets. None may cost the last
 * good copy.
 */
@Timeout(90)
class MistakesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String PRECIOUS = "precious";

    @TempDir Path root;
    private ReplicationTestbed federation;

    @BeforeEach
    void protect() throws Exception {
        federation = new ReplicationTestbed(root, "fra", "lon");
        Files.writeString(journal("fra"), PRECIOUS);
        federation.protect("fra", "fra");
        federation.editPolicy(spec -> spec.putObject("retention").put("latest", 2));
        awaitPhase("Protected");
    }

    @AfterEach
    void close() {
        federation.close();
    }

    @Test
    void staysDegradedWhileNoMemberCanReplaceALostReplica() {
        federation.isolate("lon");
        assertThat(awaitPhase("Degraded")).isEqualTo("lon is not ready, so it cannot take over");

        federation.skip(Duration.ofMinutes(6));

        awaitStatus(
                federation, status -> status.reason().startsWith("0 of 1 replica could be placed"));
        assertThat(federation.status().phase()).isEqualTo("Degraded");
    }

    @Test
    void aDeletedClaimIsReportedAndItsSuccessorGetsTheNewestSnapshot() throws Exception {
        federation.member("fra").beginDeletion(CLAIM);
        assertThat(awaitPhase("Degraded"))
                .isEqualTo("on fra, claim data-orders-0 is being deleted");
        federation.request("move", "'type': 'Relocate', 'target': 'lon'");
        assertThat(awaitEnd("move").reason()).isEqualTo("ClaimDeleted");
        federation.member("fra").deleteClaim(CLAIM);
        awaitStatus(federation, status -> status.reason().endsWith("was deleted"));

        federation.member("fra").createClaimDirectory(CLAIM);

        awaitStatus(federation, status -> status.lastRecovery().isPresent());
        assertThat(journal("fra")).hasContent(PRECIOUS);
        assertThat(federation.status().lastRecovery().orElseThrow().describe())
                .contains("restore on fra", "of writes are lost");
        assertThat(federation.events())
                .anyMatch(event ->
                        event.startsWith(
                                "VolumeRestored: on fra, claim data-orders-0 has a new, empty"
                                        + " volume"));
        awaitPhase("Protected");
        assertThat(federation.status().divergences()).isEmpty();
    }

    @Test
    @Tag("slow")
    void aVolumeWithOtherContentIsNeitherSnapshottedNorOverwrittenUntilAPersonDecides()
            throws Exception {
        federation.agent("fra").close();
        federation.member("fra").deleteClaim(CLAIM);
        federation.member("fra").createClaim(CLAIM, "journal", "from a backup");
        federation.startAgent("fra");

        assertThat(awaitPhase("VolumeLost"))
                .contains("has another volume", "portolan dr restore orders -n shop --latest");
        Generation newest = federation.member("fra").listGroups().getFirst().status().generation();
        await().during(Duration.ofMillis(2500))
                .atMost(TIMEOUT)
                .until(() ->
                        federation
                                .member("fra")
                                .listGroups()
                                .getFirst()
                                .status()
                                .generation()
                                .equals(newest));
        assertThat(journal("fra")).hasContent("from a backup");

        restore("'asOf': '" + federation.now() + "'");
        assertThat(journal("fra")).hasContent(PRECIOUS);
        assertThat(store(federation, "fra").resolve("divergence-e1/content/" + CLAIM + "/journal"))
                .hasContent("from a backup");
    }

    @Test
    @Tag("slow")
    void aFormerPrimaryWhoseClaimWasDeletedBecomesAReplica() throws Exception {
        federation.editSpec(ReplicationTestbed.APPLICATION, spec -> spec.remove("preferredMember"));
        federation.isolate("fra");
        awaitStatus(federation, status -> status.lastRecovery().isPresent());
        federation.member("fra").deleteClaim(CLAIM);
        federation.heal("fra");

        awaitPhase("Protected");
        assertThat(journal("lon")).hasContent(PRECIOUS);
    }

    @Test
    @Tag("slow")
    void aDeletedWorkloadLeavesTheSnapshotsAsTheyAre() {
        federation.remove(ReplicationTestbed.WORKLOAD);

        awaitStatus(federation, status -> status.reason().contains("its snapshots are kept"));
        assertThat(awaitPhase("Degraded")).contains("the workload is gone");
        assertThat(federation.conditionReasons()).doesNotContain("DataShrank");
    }

    @Test
    @Tag("slow")
    void anEmptiedVolumePinsItsPredecessor() throws Exception {
        Files.delete(journal("fra"));
        awaitStatus(federation, _ -> federation.conditionReasons().contains("DataShrank"));
        Files.writeString(journal("fra"), "the application starts afresh");
        RestorePoint pinned = federation.status().restorePoints().get("data").getLast();
        awaitStatus(
                federation,
                status ->
                        status.replicas().getFirst().generation().value()
                                > pinned.generation().value() + 5);

        assertThat(federation.events())
                .filteredOn(event -> event.startsWith("SnapshotPinned"))
                .singleElement()
                .asString()
                .contains("--as-of " + pinned.time());
        restore("'asOf': '" + pinned.time() + "'");
        assertThat(journal("fra")).hasContent(PRECIOUS);
        awaitStatus(federation, _ -> !federation.conditionReasons().contains("DataShrank"));
    }

    @Test
    @Tag("slow")
    void aRestoreUsesAPointThatOnlyAReplicaHas() throws Exception {
        federation.editPolicy(spec -> spec.putObject("retention").put("latest", 100));
        Instant before = federation.now();
        awaitStatus(
                federation,
                status -> status.replicas().getFirst().cutTime().orElseThrow().isAfter(before));
        Instant good = federation.now();
        federation.agent("fra").close();
        try (var manifests = Files.newDirectoryStream(store(federation, "fra"), "*.manifest")) {
            for (Path manifest : manifests) {
                Files.delete(manifest);
            }
        }
        Files.writeString(journal("fra"), "bad");
        federation.startAgent("fra");
        awaitStatus(
                federation,
                status ->
                        status.phase().equals("Protected")
                                && status.replicas()
                                        .getFirst()
                                        .cutTime()
                                        .orElseThrow()
                                        .isAfter(good));

        restore("'asOf': '" + good + "'");

        assertThat(journal("fra")).hasContent(PRECIOUS);
        assertThat(federation.operation("restore").restorePoints().get("data").source())
                .isPresent();
    }

    @Test
    @Tag("slow")
    void theSnapshotsOfADeletedApplicationAreRestoredIntoANewOneAndThenPurged() throws Exception {
        deleteApplication();
        await().atMost(TIMEOUT).until(() -> federation.retainedCopies().size() == 2);
        assertThat(federation.retainedCopies())
                .allMatch(copy ->
                        copy.status()
                                .keepUntil()
                                .isAfter(federation.now().plus(Duration.ofDays(6))));
        federation.member("fra").deleteClaim(CLAIM);
        federation.skip(Duration.ofDays(400)); // The clocks are wrong, also during a restart.
        federation.agent("fra").close();
        federation.startAgent("fra");
        await().during(Duration.ofSeconds(1))
                .untilAsserted(() ->
                        assertThat(List.of("fra", "lon"))
                                .allSatisfy(member ->
                                        assertThat(
                                                        federation
                                                                .dataDirectory(member)
                                                                .resolve("retained"))
                                                .isNotEmptyDirectory()));
        assertThat(federation.member("fra").keepsNode()).isTrue();
        federation.skip(Duration.ofDays(-400));
        await().atMost(TIMEOUT)
                .until(() -> !federation.member("lon").listRetainedCopies().isEmpty());
        federation
                .member("lon")
                .deleteRetainedCopy(
                        federation.member("lon").listRetainedCopies().getFirst().name());

        Files.writeString(journal("lon"), "new");
        federation.protect("lon", "lon");
        awaitPhase("Protected");
        restore("'retainedFrom': 'orders', 'asOf': '" + federation.now() + "'");
        assertThat(journal("lon")).hasContent(PRECIOUS);

        await().atMost(TIMEOUT).until(() -> federation.retainedCopies().size() == 2);
        federation
                .retainedCopies()
                .forEach(copy -> federation.editSpec(copy.key(), spec -> spec.put("purge", true)));
        await().atMost(TIMEOUT).until(() -> federation.retainedCopies().isEmpty());
        assertThat(federation.dataDirectory("fra").resolve("retained")).isEmptyDirectory();
        assertThat(federation.dataDirectory("lon").resolve("retained")).isEmptyDirectory();
    }

    @Test
    @Tag("slow")
    void nothingIsLeftAfterTheGracePeriod() {
        await().atMost(TIMEOUT).until(federation.member("lon")::keepsNode);
        federation.editPolicy(spec -> spec.withObject("/retention").put("gracePeriod", "2s"));
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        List.of("fra", "lon")
                                .forEach(member ->
                                        assertThat(
                                                        store(federation, member)
                                                                .resolve("grace-period"))
                                                .hasContent("2s")));
        deleteApplication();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    for (String member : List.of("fra", "lon")) {
                        assertThat(store(federation, member)).doesNotExist();
                        assertThat(federation.dataDirectory(member).resolve("retained"))
                                .isEmptyDirectory();
                        assertThat(federation.member(member).listRetainedCopies()).isEmpty();
                        assertThat(federation.member(member).keepsNode()).isFalse();
                    }
                });
    }

    @Test
    @Tag("slow")
    void aMoveToAMemberWhoseClaimIsBeingDeletedIsRefusedBeforeTheSourceStops() {
        federation.member("lon").createClaimDirectory(CLAIM);
        federation.member("lon").beginDeletion(CLAIM);
        assertThat(awaitPhase("Degraded"))
                .isEqualTo("on lon, claim data-orders-0 is being deleted");

        federation.request("move", "'type': 'Relocate', 'target': 'lon'");

        assertThat(awaitEnd("move").message())
                .isEqualTo(
                        "on lon, claim data-orders-0 is being deleted; the application keeps"
                                + " running on fra");
        assertThat(federation.status().epoch()).isEqualTo(new Epoch(1));
    }

    @Test
    void aMoveToAVolumeThatCannotBeEmptiedIsRefusedBeforeTheSourceStops() throws Exception {
        nestTooDeeply("lon");

        federation.request("move", "'type': 'Relocate', 'target': 'lon'");

        String cause =
                "on lon, a trial restore failed: cannot empty the volume: it has more than 256"
                        + " levels";
        assertThat(awaitEnd("move").message()).startsWith(cause);
        assertThat(awaitPhase("Degraded")).isEqualTo(cause);
        assertThat(federation.events()).noneMatch(event -> event.startsWith("RelocateStarted"));
        assertThat(StoreFixture.names(journal("lon").getParent())).containsExactly("d");
    }

    @Test
    @Tag("slow")
    void storageThatRefusesChownIsFoundInAdvanceAndTakesTheDataWithSkipOwners() throws Exception {
        StoreFixture.assumeMountPrivileges();
        Files.setAttribute(journal("fra"), "unix:uid", 1234);
        Files.setAttribute(journal("fra"), "unix:mode", 04755);
        Instant changed = federation.now();
        awaitStatus(
                federation,
                status -> status.replicas().getFirst().cutTime().orElseThrow().isAfter(changed));
        // A file system of another user namespace accepts only the owners that it maps.
        Path volume = Files.createDirectory(root.resolve("foreign"));
        Process holder =
                new ProcessBuilder(
                                ExternalPrograms.require("unshare").toString(),
                                "-Urm",
                                "sh",
                                "-ec",
                                "mount -t tmpfs tmpfs " + volume + "; echo mounted; exec sleep 90")
                        .redirectErrorStream(true)
                        .start();
        try {
            assertThat(holder.inputReader().readLine()).isEqualTo("mounted");
            Path claim = journal("lon").getParent();
            Files.delete(claim);
            Files.createSymbolicLink(claim, Path.of("/proc/" + holder.pid() + "/root" + volume));

            federation.request("refused", "'type': 'Relocate', 'target': 'lon'");
            assertThat(awaitEnd("refused").message())
                    .contains("cannot set the owner of data-orders-0/", "set skipOwners");
            awaitPhase("Degraded");
            assertThat(federation.status().epoch()).isEqualTo(new Epoch(1));

            federation.editPolicy(spec -> spec.put("skipOwners", true));
            awaitPhase("Protected");
            federation.request("move", "'type': 'Relocate', 'target': 'lon'");

            assertThat(awaitEnd("move").reason()).isEqualTo("Completed");
            assertThat(claim.resolve("journal")).hasContent(PRECIOUS);
            assertThat(Files.getAttribute(claim.resolve("journal"), "unix:mode"))
                    .as("a regular file without setuid")
                    .isEqualTo(0100755);
        } finally {
            holder.destroyForcibly();
        }
    }

    @Test
    @Tag("slow")
    void isNotProtectedWhileAReplicaTriesItsStorage() {
        var storageAnswers = new CompletableFuture<Boolean>();
        federation.member("lon").createClaimDirectory(CLAIM);
        federation.member("lon").beforeMount(storageAnswers::join);

        federation.editPolicy(spec -> spec.put("skipOwners", true));

        try {
            assertThat(awaitPhase("Protecting")).isEqualTo("waiting for a trial restore on lon");
        } finally {
            storageAnswers.complete(true);
        }
        awaitPhase("Protected");
    }

    @Test
    @Tag("slow")
    void aPassedTrialOutlastsARestartUntilItsSettingsChange() throws Exception {
        federation.member("lon").createClaimDirectory(CLAIM);
        federation.editPolicy(spec -> spec.put("skipOwners", true));
        await().atMost(TIMEOUT)
                .until(() -> Files.exists(store(federation, "lon").resolve("trial-passed")));
        federation.agent("lon").close();
        nestTooDeeply("lon");

        federation.startAgent("lon");
        Instant started = federation.now();
        awaitStatus(
                federation,
                status -> status.replicas().getFirst().cutTime().orElseThrow().isAfter(started));
        assertThat(federation.member("lon").listGroups().getFirst().status().obstacle()).isEmpty();

        federation.editPolicy(spec -> spec.put("skipOwners", false));
        assertThat(awaitPhase("Degraded")).contains("a trial restore failed");
    }

    @Test
    @Tag("slow")
    void aFailbackWhoseTargetBreaksAfterItsTrialGoesBackAndIsDegradedUntilTheRepair()
            throws Exception {
        FakeVolumeMember lon = federation.member("lon");
        lon.createClaimDirectory(CLAIM);
        lon.beforeMount(() -> {
            if (lon.listGroups().getFirst().spec().role() == VolumeGroup.Role.Primary) {
                nestTooDeeply("lon");
            }
        });

        federation.editSpec(
                ReplicationTestbed.APPLICATION, spec -> spec.put("preferredMember", "lon"));

        assertThat(awaitPhase("Degraded")).startsWith("on lon, a trial restore failed");
        assertThat(federation.events())
                .anyMatch(event ->
                        event.startsWith(
                                "MoveReversed: returning to fra, because lon cannot start: cannot"
                                        + " restore"));
        DurableFileOps.deleteRecursively(journal("lon").resolveSibling("d"));
        assertBackInFraWithoutLoss();
        assertThat(federation.status().failbackSuspended()).contains(new ClusterName("lon"));
    }

    @Test
    @Tag("slow")
    void aMoveWaitsForATargetWhoseAgentIsDeadWithoutStoppingTheSource() throws Exception {
        federation.agent("lon").close();

        federation.request("move", "'type': 'Relocate', 'target': 'lon'");

        await().atMost(TIMEOUT)
                .until(() ->
                        !federation.member("lon").listGroups().getFirst().spec().trial().isEmpty());
        assertThat(federation.member("fra").listGroups().getFirst().spec().role())
                .isEqualTo(VolumeGroup.Role.Primary);
        federation.startAgent("lon");
        assertThat(awaitEnd("move").reason()).isEqualTo("Completed");
    }

    @Test
    @Tag("slow")
    void aMoveWhoseTargetNeverConfirmsItsEpochGoesBackByItself() {
        federation
                .member("lon")
                .beforeApply(spec -> {
                    if (spec.role() == VolumeGroup.Role.Candidate) {
                        federation.agent("lon").close();
                    }
                });

        federation.request("move", "'type': 'Relocate', 'target': 'lon'");

        assertThat(awaitEnd("move").message())
                .contains("did not confirm its epoch; nothing is lost");
        awaitStatus(
                federation,
                status -> status.epoch().equals(new Epoch(3)) && status.recovery().isEmpty());
        assertThat(federation.status().primary()).contains(new ClusterName("fra"));
        assertThat(federation.status().lastRecovery()).isEmpty();
        assertThat(journal("fra")).hasContent(PRECIOUS);
    }

    @Test
    @Tag("slow")
    void aRetainedCopyWithOtherClaimsIsRefusedAndTheApplicationRunsOn() {
        deleteApplication();
        await().atMost(TIMEOUT).until(() -> federation.retainedCopies().size() == 2);
        federation.member("fra").createClaimDirectory("logs-orders-0");
        federation.protect("fra", "fra");
        federation.editSpec(
                ReplicationTestbed.WORKLOAD,
                spec ->
                        spec.withArray("/volumeClaimTemplates")
                                .addObject()
                                .putObject("metadata")
                                .put("name", "logs"));
        awaitPhase("Protected");

        federation.request(
                "restore",
                "'type': 'Restore', 'acceptDataLoss': true, 'restore': {'retainedFrom': 'orders',"
                        + " 'asOf': '"
                        + federation.now()
                        + "'}");

        assertThat(awaitEnd("restore").message())
                .endsWith("has other claims than the workload; nothing was restored");
        assertThat(federation.events()).noneMatch(event -> event.startsWith("RestoreStarted"));
    }

    @Test
    void anUnexpectedExceptionDoesNotEndTheController() {
        federation.breakNextList(ResourceType.RECOVERY_OPERATIONS);

        federation.request("move", "'type': 'Relocate', 'target': 'nowhere'");

        assertThat(awaitEnd("move").reason()).isEqualTo("TargetNotReady");
        federation.member("fra").beginDeletion(CLAIM);
        awaitPhase("Degraded");
    }

    /** Makes a member's volume too deep for a restore to empty it. */
    private void nestTooDeeply(String member) {
        federation.member(member).createClaimDirectory(CLAIM + "/d".repeat(300));
    }

    @Test
    @Tag("slow")
    void aFailoverToTheSourceOfAStuckMoveReportsNoLoss() {
        federation.member("lon").refuseMounts();
        federation.request("move", "'type': 'Relocate', 'target': 'lon'");
        awaitStatus(
                federation, status -> status.reason().contains("waiting for the workload's pod"));

        federation.request("back", "'type': 'Failover', 'target': 'fra', 'acceptDataLoss': true");

        assertThat(awaitEnd("back").message()).isEqualTo("fra is the primary");
        assertBackInFraWithoutLoss();
    }

    @Test
    @Tag("slow")
    void aNewAgentTakesOverWithoutAGapInTheLeaseHoweverSlowlyItStarts() throws Exception {
        VolumeAgent old = federation.agent("fra");
        try (old) {
            // The new agent opens its ports after the old one has given up its data, and takes over
            // two leases.
            federation.beforeListening(
                    "fra",
                    () ->
                            await().during(Duration.ofSeconds(5))
                                    .atMost(TIMEOUT)
                                    .until(() -> mayWrite(old)));
            federation.startAgent("fra");
            assertThat(mayWrite(federation.agent("fra"))).isTrue();

            Instant replaced = federation.now();
            awaitStatus(
                    federation,
                    status ->
                            status.replicas().getFirst().cutTime().orElseThrow().isAfter(replaced));
            await().atMost(TIMEOUT).until(() -> !mayWrite(old));
            federation.agent("fra").close();
            old.awaitEndOfSuccessor();
        }
    }

    private static boolean mayWrite(VolumeAgent agent) {
        return agent.gate().tryWrite(ReplicationTestbed.SHOP, CLAIM, _ -> {})
                instanceof WriteGate.Permitted;
    }

    @Test
    @Tag("slow")
    void aNamespaceThatWasDeletedInThePrimaryGetsItsDataBack() throws Exception {
        federation.stopLeader();
        federation.member("fra").delete("orders-data");
        await().atMost(TIMEOUT)
                .until(() -> !federation.member("fra").listRetainedCopies().isEmpty());
        federation.member("fra").deleteClaim(CLAIM);
        federation.member("fra").createClaimDirectory(CLAIM);
        federation.startLeader(2);

        awaitStatus(
                federation,
                status -> status.lastRecovery().isPresent() && status.phase().equals("Protected"));
        assertThat(journal("fra")).hasContent(PRECIOUS);
        assertThat(federation.member("fra").listRetainedCopies()).isEmpty();
    }

    @Test
    @Tag("slow")
    void anEpochThatARestoredLogGrantsToAnotherMemberRevivesNoSnapshot() throws Exception {
        deleteApplication();
        await().atMost(TIMEOUT).until(() -> federation.retainedCopies().size() == 2);
        federation.restore(Optional.empty(), 2);

        Files.writeString(journal("lon"), "new");
        federation.protect("lon", "lon");

        awaitPhase("Protected");
        assertThat(journal("lon")).hasContent("new");
        assertThat(federation.retainedCopies()).hasSize(2);
    }

    @Test
    @Tag("slow")
    void aReplicaThatMissedTheEndOfAProtectionRetainsItsSnapshots() {
        federation.isolate("lon");
        deleteApplication();
        federation.protect("fra", "fra");
        awaitStatus(federation, status -> status.primary().isPresent());
        federation.heal("lon");

        await().atMost(TIMEOUT).until(() -> federation.retainedCopies().size() == 2);
        awaitPhase("Protected");
    }

    @Test
    @Tag("slow")
    void anAgentKeepsItsLeaseIfItsSuccessorFailsToStart() throws Exception {
        try (VolumeAgent old = federation.agent("fra")) {
            federation.beforeListening(
                    "fra",
                    () -> {
                        throw new ReplicationException("the new version is broken");
                    });
            assertThatThrownBy(() -> federation.startAgent("fra")).hasMessageContaining("broken");
            old.awaitEndOfSuccessor();
            assertThat(mayWrite(old)).isTrue();

            federation.beforeListening("fra", () -> {});
            federation.startAgent("fra");
            Instant started = federation.now();
            awaitStatus(
                    federation,
                    status ->
                            status.replicas().getFirst().cutTime().orElseThrow().isAfter(started));
        }
    }

    private void assertBackInFraWithoutLoss() {
        awaitStatus(
                federation,
                status ->
                        status.epoch().equals(new Epoch(3)) && status.phase().equals("Protected"));
        assertThat(federation.status().primary()).contains(new ClusterName("fra"));
        assertThat(federation.status().lastRecovery()).isEmpty();
        assertThat(journal("fra")).hasContent(PRECIOUS);
    }

    private void deleteApplication() {
        federation.deleteApplication();
        await().atMost(TIMEOUT).until(() -> !federation.applicationExists());
    }

    private void restore(String choice) {
        federation.request(
                "restore",
                "'type': 'Restore', 'acceptDataLoss': true, 'restore': {" + choice + "}");
        RecoveryOperation.Status status = awaitEnd("restore");
        assertThat(status.reason()).as(status.message()).isEqualTo("Completed");
    }

    /** Waits for a phase, and returns its reason. */
    private String awaitPhase(String phase) {
        awaitStatus(federation, status -> status.phase().equals(phase));
        return federation.status().reason();
    }

    private RecoveryOperation.Status awaitEnd(String name) {
        return TestbedProbes.awaitEnd(federation, name);
    }

    private Path journal(String member) {
        return WriterPod.journalOf(federation, member);
    }
}
