package dev.portolan.replication.controller;

import static dev.portolan.replication.controller.TestbedProbes.awaitStatus;
import static dev.portolan.replication.controller.TestbedProbes.store;
import static dev.portolan.replication.fake.ReplicationTestbed.CLAIM;
import static dev.portolan.replication.fake.ReplicationTestbed.SHOP;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.time.temporal.ChronoUnit.MINUTES;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.fake.ReplicationTestbed;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tests the rollback to an older generation with real agents, directories and sockets. */
@Timeout(90)
@Tag("slow")
class RestoreIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir Path root;
    private ReplicationTestbed federation;

    @AfterEach
    void close() {
        federation.close();
    }

    private RestorePoint good;
    private RestorePoint bad;

    @BeforeEach
    void writeGoodAndThenBadData() throws Exception {
        federation = new ReplicationTestbed(root, "fra", "lon");
        Files.writeString(journal("fra"), "initial");
        federation.protect("fra", "fra");
        federation.editPolicy(spec -> spec.withObject("/retention").put("latest", 100));
        awaitStatus(federation, status -> status.phase().equals("Protected"));
        good = write("good");
        bad = write("bad");
    }

    @Test
    void rollsBackKeepsTheCurrentContentAndCanBeUndone() throws Exception {
        Instant lastWrite = federation.now();
        restore("back", "'asOf': '" + good.time().plusMillis(1) + "'");
        awaitStatus(federation, status -> status.recovery().isPresent());
        federation.startLeader(2);

        Recovery recovery = awaitEnd("back").recovery().orElseThrow();
        assertThat(journal("fra")).hasContent("good");
        assertThat(store(federation, "fra").resolve("divergence-e1/content/" + CLAIM + "/journal"))
                .hasContent("bad");
        assertThat(federation.status().lastRecovery()).contains(recovery);
        assertThat(recovery.describe()).startsWith("restore on fra took");
        assertThat(recovery.generation()).isEqualTo(good.generation());
        assertThat(recovery.lostAfter()).contains(good.time());
        assertThat(recovery.lostUntil().orElseThrow()).isAfter(lastWrite);

        restore("undo", "'generation': " + bad.generation());
        assertThat(awaitEnd("undo").recovery().orElseThrow().epoch()).isEqualTo(new Epoch(3));
        assertThat(journal("fra")).hasContent("bad");
    }

    @Test
    void aPointWithOtherClaimsIsRefusedAndTheApplicationRunsOn() {
        federation.member("fra").createClaimDirectory("logs-orders-0");
        federation.editSpec(
                ReplicationTestbed.WORKLOAD,
                spec ->
                        spec.withArray("/volumeClaimTemplates")
                                .addObject()
                                .putObject("metadata")
                                .put("name", "logs"));
        restore("back", "'generation': " + good.generation());

        assertThat(awaitEnd("back").reason()).isEqualTo("RestorePointLost");
        assertThat(federation.status().epoch()).isEqualTo(new Epoch(1));
    }

    @Test
    void aPointThatIsLostAfterItWasChosenGivesWayToItsSubstitute() {
        write("worse");
        write("worst");
        List<RestorePoint> points = federation.status().restorePoints().get("data");
        // Of two snapshots in a row, at most one is the last of its minute.
        RestorePoint chosen =
                points.get(
                        points.get(0).time().truncatedTo(MINUTES).isAfter(points.get(1).time())
                                ? 2
                                : 1);
        damage(chosen);

        restore("back", "'asOf': '" + chosen.time() + "'");

        Recovery recovery = awaitEnd("back").recovery().orElseThrow();
        assertThat(recovery.lostAfter().orElseThrow()).isBefore(chosen.time());
        assertThat(federation.events())
                .anyMatch(event ->
                        event.startsWith("RestorePointReplaced")
                                && event.contains("restoring generation " + recovery.generation()));
    }

    @Test
    void retentionSparesThePointAndALaterFailoverKeepsTheRestoredContent() {
        restore("back", "'generation': " + good.generation());
        await().pollInterval(Duration.ofMillis(5))
                .atMost(TIMEOUT)
                .until(() -> isInStage(Rollback.Stage.Prepare));
        // The final snapshot then prunes every generation that is not spared.
        federation.editPolicy(spec -> spec.withObject("/retention").put("latest", 1));
        assertThat(awaitEnd("back").reason()).isEqualTo("Completed");

        federation.isolate("fra");

        awaitStatus(
                federation, status -> status.primary().equals(Optional.of(new ClusterName("lon"))));
        assertThat(journal("lon")).hasContent("good");
        assertThat(federation.status().lastRecovery().flatMap(Recovery::lostAfter).orElseThrow())
                .isAfter(bad.time());
    }

    @Test
    void aFailoverInTheMiddleStartsFromTheContentBeforeTheRestore() throws Exception {
        var died = new AtomicBoolean();
        federation
                .member("fra")
                .beforeMount(() -> {
                    if (died.get() || isInStage(Rollback.Stage.Apply)) {
                        died.set(true);
                        throw new ReplicationException("the node is dying");
                    }
                });
        restore("back", "'generation': " + good.generation());
        await().atMost(TIMEOUT).untilTrue(died);
        Files.writeString(journal("fra"), "half");
        federation.isolate("fra");

        assertThat(awaitEnd("back").reason()).isEqualTo("Aborted");
        awaitStatus(federation, status -> status.lastRecovery().isPresent());
        Recovery recovery = federation.status().lastRecovery().orElseThrow();
        assertThat(journal("lon")).hasContent("bad");
        assertThat(recovery.describe()).startsWith("failover from fra to lon");
        assertThat(recovery.lostAfter().orElseThrow()).isAfter(bad.time());
    }

    @Test
    void resumesFromItsFinalSnapshotIfThePointIsDamagedAtTheLastMoment() {
        federation
                .member("fra")
                .beforeMount(() -> {
                    if (isInStage(Rollback.Stage.Apply)) {
                        damage(good);
                    }
                });
        restore("back", "'generation': " + good.generation());

        assertThat(awaitEnd("back").message()).contains("is damaged or missing on fra");
        awaitStatus(
                federation,
                status -> status.epoch().equals(new Epoch(3)) && status.recovery().isEmpty());
        assertThat(journal("fra")).hasContent("bad");
        assertThat(federation.status().lastRecovery()).isEmpty();
    }

    @Test
    void aRestoreThatFailsItsTrialLeavesTheApplicationRunning() throws Exception {
        // The trial cannot remove this directory, and so cannot create its file.
        Files.createDirectories(journal("fra").resolveSibling(".portolan-trial-restore/taken"));

        restore("back", "'generation': " + good.generation());

        assertThat(awaitEnd("back").message())
                .startsWith("on fra, a trial restore failed: cannot delete");
        assertThat(federation.events()).noneMatch(event -> event.startsWith("RestoreStarted"));
        assertThat(journal("fra")).hasContent("bad");
    }

    @Test
    void aRollbackThatKeepsFailingIsAnObstacleUntilItSucceeds() throws Exception {
        var broken = new AtomicBoolean(true);
        federation
                .member("fra")
                .beforeMount(() -> {
                    if (isInStage(Rollback.Stage.Apply) && broken.getAndSet(false)) {
                        federation.member("fra").createClaimDirectory(CLAIM + "/d".repeat(300));
                    }
                });

        restore("back", "'generation': " + good.generation());

        await().atMost(TIMEOUT)
                .until(() -> federation.operation("back").reason().equals("RestoreFailed"));
        assertThat(federation.operation("back").message()).contains("256 levels", "fail over");
        // One atomic step, because the agent deletes the tree as soon as it is shallow enough.
        Files.move(journal("fra").resolveSibling("d"), root.resolve("moved-away"));
        assertThat(awaitEnd("back").reason()).isEqualTo("Completed");
        assertThat(journal("fra")).hasContent("good");
    }

    @Test
    void badRequestsFailWithoutStoppingTheApplication() {
        federation.request("unaccepted", "'type': 'Restore', 'restore': {'generation': 1}");
        assertThat(awaitEnd("unaccepted").reason()).isEqualTo("DataLossNotAccepted");
        restore("early", "'asOf': '2001-01-01T00:00:00Z'");
        assertThat(awaitEnd("early").reason()).isEqualTo("NoRestorePoint");
        damage(good);
        restore("damaged", "'generation': " + good.generation());
        assertThat(awaitEnd("damaged").reason()).isEqualTo("RestorePointLost");

        assertThat(federation.events()).noneMatch(event -> event.startsWith("RestoreStarted"));
        assertThat(federation.status().epoch()).isEqualTo(new Epoch(1));
    }

    /** Replaces the journal, and returns the first listed point that contains the change. */
    private RestorePoint write(String content) {
        await().atMost(TIMEOUT)
                .until(() ->
                        federation
                                        .agent("fra")
                                        .gate()
                                        .tryWrite(
                                                SHOP,
                                                CLAIM,
                                                _ -> overwrite(journal("fra"), content))
                                instanceof WriteGate.Permitted);
        Instant written = federation.now();
        awaitStatus(
                federation,
                status ->
                        status.restorePoints().get("data").stream()
                                .anyMatch(point -> point.time().isAfter(written)));
        return federation.status().restorePoints().get("data").getFirst();
    }

    private void damage(RestorePoint point) {
        overwrite(
                store(federation, "fra").resolve("e1-g" + point.generation() + ".manifest"),
                "edited by hand, and long enough to hold a checksum");
    }

    private static void overwrite(Path file, String content) {
        try {
            Files.writeString(file, content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isInStage(Rollback.Stage stage) {
        return federation
                .member("fra")
                .listGroups()
                .getFirst()
                .spec()
                .rollback()
                .filter(rollback -> rollback.stage() == stage)
                .isPresent();
    }

    private void restore(String name, String choice) {
        federation.request(
                name, "'type': 'Restore', 'acceptDataLoss': true, 'restore': {" + choice + "}");
    }

    private RecoveryOperation.Status awaitEnd(String name) {
        return TestbedProbes.awaitEnd(federation, name);
    }

    private Path journal(String member) {
        return WriterPod.journalOf(federation, member);
    }
}
