package dev.portolan.replication.controller;

import static dev.portolan.replication.controller.TestbedProbes.awaitEnd;
import static dev.portolan.replication.controller.TestbedProbes.awaitStatus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.BackupCredentials;
import dev.portolan.model.volume.BackupLocation;
import dev.portolan.model.volume.BucketAccess;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.S3Bucket;
import dev.portolan.model.volume.VolumeBackup;
import dev.portolan.replication.fake.BreakingProxy;
import dev.portolan.replication.fake.ReplicationTestbed;
import dev.portolan.replication.fake.SeaweedFs;
import dev.portolan.replication.generation.DurableFileOps;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.S3Object;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Tests backups with real agents and controllers, and SeaweedFS as the bucket. */
@Timeout(180)
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BackupIT {
    private static final String LATEST =
            "'restore': {'backupOf': 'shop/orders', 'asOf': '2999-01-01T00:00:00Z'},"
                    + " 'acceptDataLoss': true";

    private SeaweedFs server;
    private ReplicationTestbed federation;
    private BucketAccess access;
    private int count;

    @BeforeAll
    void startServer(@TempDir Path directory) throws IOException {
        server = new SeaweedFs(directory);
    }

    @AfterAll
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void protect(@TempDir Path root) throws Exception {
        access = server.createBucket("bucket-" + ++count, Optional.empty());
        federation = new ReplicationTestbed(root, "fra", "lon");
        Files.writeString(journal("fra"), "good");
        federation.protect("fra", "fra");
        federation.putLocation(access, "first");
        federation.editPolicy(spec -> {
            spec.withObject("/autoFailover").put("enabled", false);
            spec.putObject("backup").put("location", "first").put("interval", "3650d");
        });
        awaitBackedUp("Stored");
        awaitStatus(federation, status -> status.phase().equals("Protected"));
    }

    @AfterEach
    void close() {
        federation.close();
    }

    @Test
    void restoresABackupWhileOnlyThePrimaryHasCredentials() throws Exception {
        Files.writeString(journal("fra"), "better");
        assertThat(run("'type': 'Backup'").message()).contains("is in the bucket");
        awaitListed(2);
        Files.writeString(journal("fra"), "bad");

        assertThat(run("'type': 'Restore', " + LATEST).reason()).isEqualTo("Completed");

        assertThat(journal("fra")).hasContent("better");
        assertThat(federation.member("lon").secrets()).isEmpty();
        assertThat(
                        BackupCredentials.read(
                                        federation
                                                .member("fra")
                                                .secrets()
                                                .values()
                                                .iterator()
                                                .next())
                                .target()
                                .orElseThrow()
                                .key())
                .isNotEqualTo(SeaweedFs.KEY);
        assertThat(run("'type': 'Relocate', 'target': 'lon'").reason()).isEqualTo("Completed");
        assertThat(run("'type': 'Verify'").message()).contains("is intact");
        assertThat(federation.member("fra").secrets()).isEmpty();

        federation.editPolicy(spec -> spec.remove("backup"));
        await().until(() -> federation.member("lon").secrets().isEmpty());
        assertThat(run("'type': 'Verify'").reason()).isEqualTo("NoBackupRule");
    }

    @Test
    void aRestoreThatShrinksTheDataIsNamedAsTheCause() throws Exception {
        awaitListed(1);
        Files.writeString(journal("fra"), "x".repeat(4 << 20));
        awaitNextCopy();

        RestorePoint point = run("'type': 'Restore', " + LATEST).restorePoints().get("data");

        awaitStatus(federation, status -> status.hasReason("DataShrank"));
        assertThat(
                        Condition.find(federation.status().conditions(), "DataIntact")
                                .orElseThrow()
                                .message())
                .contains("was restored to " + point.time());
        assertThat(
                        new GrantCause.Restore(point)
                                .describe(
                                        point.source().orElseThrow().member(), point.generation()))
                .contains("from a bucket via fra");
    }

    @Test
    void theControlClusterIsBackedUpEvenIfNoBackupCanBeDeleted() throws Exception {
        S3Bucket s3 = server.createBucket("unpruned", Optional.empty()).s3();
        try (var proxy = new BreakingProxy(URI.create(s3.endpoint()).getPort(), "DELETE /")) {
            putSecondLocation(s3, proxy);
            federation.editSpec(
                    BackupLocation.key("second"),
                    spec ->
                            spec.withObject("/controlCluster")
                                    .put("interval", "1s")
                                    .putObject("retention")
                                    .put("latest", 1));

            await().atMost(Duration.ofMinutes(1)).until(() -> controlBackups(s3).size() >= 4);
            assertThat(federation.events())
                    .anyMatch(event -> event.startsWith("BucketUnreachable: cannot delete"));
        }
    }

    @Test
    @Tag("long")
    void objectsThatAreNamedLikeBackupsDisplaceNoneAndAreReported() throws Exception {
        awaitListed(1);
        await().atMost(Duration.ofSeconds(30)).until(() -> controlBackups(access.s3()).size() == 1);
        String tag = "-" + "0".repeat(32);
        String now = VolumeBackup.objectName(new RestorePoint(Generation.NONE, federation.now()));
        putEmpty(controlBackups(access.s3()).getFirst().key());
        putEmpty("prod/eu/index/control/" + now);
        putEmpty("prod/eu/index/control/" + now + tag);
        IntStream.range(0, 4_096)
                .parallel()
                .forEach(i -> putEmpty("prod/eu/index/volumes/a/a/g" + i + "/" + now + tag));
        putEmpty("prod/eu/index/volumes/shop/orders/data/" + now + tag);

        federation.startLeader(2);

        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() ->
                        assertThat(federation.events())
                                .anyMatch(event -> event.startsWith("UnknownObjects: 4100 of")));
        assertThat(controlBackups(access.s3()))
                .filteredOn(object -> object.size() > 0 && !object.key().endsWith(".damaged"))
                .hasSize(1);
        awaitListed(1);
        Files.writeString(journal("fra"), "bad");
        assertThat(run("'type': 'Restore', " + LATEST).reason()).isEqualTo("Completed");
        assertThat(journal("fra")).hasContent("good");
    }

    @Test
    void aRuleExpiresTheBackupsOfADeletedApplicationOnly() {
        awaitListed(1);
        federation.editSpec(
                BackupLocation.key("first"),
                spec ->
                        spec.put("orphanRetention", "1s")
                                .withObject("/controlCluster")
                                .put("interval", "1s"));
        await().during(Duration.ofSeconds(4)).until(() -> objects("index").size() == 1);

        int whole = objects("data").size();
        federation.deleteApplication();

        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(30))
                .until(() -> objects("data").size() < whole);
        assertThat(federation.backups()).flatMap(backup -> backup.status().points()).isEmpty();
        await().atMost(Duration.ofSeconds(30)).until(() -> objects("index").isEmpty());
        assertThat(objects("data")).isEmpty();
        awaitListed(0);
        assertThat(controlBackups(access.s3())).isNotEmpty();
        assertThat(federation.events()).anyMatch(event -> event.startsWith("BackupsExpired"));
    }

    private void putEmpty(String key) {
        server.client()
                .putObject(
                        request -> request.bucket(access.s3().bucket()).key(key),
                        RequestBody.empty());
    }

    @Test
    void anApplicationWithoutReplicasFailsOverToItsBackup() throws Exception {
        federation.editPolicy(spec -> spec.put("replicas", 0));
        federation.editSpec(ReplicationTestbed.APPLICATION, spec -> spec.remove("preferredMember"));
        awaitStatus(
                federation,
                status -> status.phase().equals("Protected") && status.replicas().isEmpty());
        awaitListed(1);
        Files.writeString(journal("fra"), "lost");
        federation.isolate("fra");

        RecoveryOperation.Status failover = run("'type': 'Failover', 'target': 'lon', " + LATEST);

        assertThat(failover.reason()).as(failover.message()).isEqualTo("Completed");
        assertThat(journal("lon")).hasContent("good");
        assertThat(failover.recovery().orElseThrow().lostAfter())
                .contains(failover.restorePoints().get("data").time());
        Recovery recovery = failover.recovery().orElseThrow();
        assertThat(recovery.outageStart().orElseThrow()).isBeforeOrEqualTo(recovery.startTime());
        federation.reportPods("lon", 1, 1);
        awaitStatus(
                federation,
                status -> status.lastRecovery().flatMap(Recovery::outageSeconds).isPresent());
        awaitListed(2);
    }

    @Test
    void aFederationOfOneMemberIsProtectedByItsBucket(@TempDir Path root) throws Exception {
        federation.close();
        federation = new ReplicationTestbed(root, "fra");
        Files.writeString(journal("fra"), "good");
        federation.protect("fra", "fra");
        federation.putLocation(server.createBucket("alone", Optional.empty()), "first");
        federation.editPolicy(spec -> {
            spec.put("replicas", 0).withObject("/autoFailover").put("enabled", false);
            spec.putObject("backup").put("location", "first").put("interval", "3650d");
        });
        awaitStatus(federation, status -> status.phase().equals("Protected"));
        awaitListed(1);
        Files.writeString(journal("fra"), "bad");

        assertThat(run("'type': 'Restore', " + LATEST).reason()).isEqualTo("Completed");

        assertThat(journal("fra")).hasContent("good");
    }

    @Test
    void anotherClusterUnderThePrimarysNameStartsNothing() throws Exception {
        awaitListed(1);
        federation.stopLeader();
        federation.replaceCluster("fra");
        federation.member("lon").delete("orders-data");
        federation.loseLease();
        federation.startLeader(2);

        awaitStatus(
                federation,
                status ->
                        status.phase().equals("VolumeLost")
                                && status.reason().contains("is now another cluster"));
        assertThat(federation.member("fra").listGroups()).isEmpty();

        assertThat(
                        run("'type': 'Failover', 'target': 'fra', 'attestStopped': 'fra', "
                                        + LATEST)
                                .reason())
                .isEqualTo("Completed");
        assertThat(journal("fra")).hasContent("good");

        // A node that has lost its record of the volumes must not fetch the backup again.
        awaitBackedUp("Stored");
        Files.writeString(journal("fra"), "later");
        federation.agent("fra").close();
        DurableFileOps.deleteRecursively(federation.dataDirectory("fra"));
        federation.member("fra").delete("orders-data");
        await().until(() -> !federation.member("fra").listGroups().isEmpty());
        assertThat(federation.member("fra").listGroups().getFirst().spec().rollback()).isEmpty();
    }

    @Test
    void anAlteredBackupIsRefusedReportedAndReplaced() throws Exception {
        awaitListed(1);
        for (S3Object object : objects("data")) {
            server.client()
                    .putObject(
                            request -> request.bucket(access.s3().bucket()).key(object.key()),
                            RequestBody.fromString("altered"));
        }
        Files.writeString(journal("fra"), "newer");

        assertThat(run("'type': 'Restore', " + LATEST).reason()).isEqualTo("BackupDamaged");
        assertThat(journal("fra")).hasContent("newer");
        assertThat(run("'type': 'Verify'").message()).contains("is damaged", "was altered");

        awaitStatus(federation, status -> status.lastBackupVerification().isPresent());
        awaitBackedUp("Stored");
        assertThat(federation.events())
                .anyMatch(event -> event.startsWith("BackupDamaged: the backup of"));
    }

    @Test
    @Tag("long")
    void anUploadThatBreaksOffLeavesTheLastBackupRestorable() throws Exception {
        awaitListed(1);
        int stored = objects("data").size();
        byte[] content = new byte[64 << 20];
        new Random(1).nextBytes(content);
        Files.write(journal("fra"), content);
        federation.request("broken", "'type': 'Backup'");
        await().atMost(Duration.ofMinutes(1)).until(() -> objects("data").size() > stored);

        server.kill();
        try {
            assertThat(awaitEnd(federation, "broken").reason()).isEqualTo("BucketUnreachable");
        } finally {
            server.start();
        }

        assertThat(run("'type': 'Restore', " + LATEST).reason()).isEqualTo("Completed");
        assertThat(journal("fra")).hasContent("good");
    }

    @Test
    void aLowerRetentionMakesRoomInAFullBucket() throws Exception {
        Files.writeString(journal("fra"), "better");
        assertThat(run("'type': 'Backup'").reason()).isEqualTo("Completed");
        server.fill(access.s3().bucket());
        federation.editPolicy(
                spec -> spec.withObject("/backup").putObject("retention").put("latest", 1));
        Files.writeString(journal("fra"), "too much");

        assertThat(run("'type': 'Backup'").message()).contains("the server answers 500");

        awaitBackedUp("BackupFailed");
        awaitNextCopy();
        assertThat(objects("index")).hasSize(1);
        assertThat(run("'type': 'Restore', " + LATEST).reason()).isEqualTo("Completed");
        assertThat(journal("fra")).hasContent("better");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BucketUnreachable", "BucketSlow"})
    @Tag("long")
    void replicationGoesOnWhileTheBucketFails(String reason) throws Exception {
        federation.editPolicy(spec ->
                spec.withObject("/backup")
                        .put("interval", "1s")
                        .put("verifyInterval", "2s")
                        .putObject("retention")
                        .put("latest", 2));
        awaitStatus(federation, status -> status.lastBackupVerification().isPresent());
        if (reason.equals("BucketSlow")) {
            server.freeze();
        } else {
            server.kill();
        }
        try {
            awaitBackedUp(reason);
            awaitNextCopy();
        } finally {
            server.kill();
            server.start();
        }
        Instant back = federation.now();
        awaitStatus(federation, status -> status.lastBackup().orElseThrow().isAfter(back));
        awaitListed(2);
    }

    @Test
    void anotherKeyOrFederationGetsOneConditionAndWritesNothing(@TempDir Path root)
            throws Exception {
        federation.putLocation(
                new BucketAccess(access.s3(), SeaweedFs.USER, SeaweedFs.PASSWORD, "x".repeat(32)),
                "first");
        awaitBackedUp("WrongKey");
        awaitNextCopy();
        await().until(() -> federation.member("fra").secrets().isEmpty());
        federation.putLocation(access, "first");
        awaitBackedUp("Stored");

        try (var other = new ReplicationTestbed(root, "fra", "lon")) {
            Files.writeString(
                    other.member("fra")
                            .createClaimDirectory(ReplicationTestbed.CLAIM)
                            .resolve("journal"),
                    "other");
            other.protect("fra", "fra");
            other.putLocation(access, "first");
            other.editPolicy(spec -> spec.putObject("backup").put("location", "first"));
            awaitStatus(
                    other,
                    status ->
                            status.hasReason("PrefixInUse") && status.phase().equals("Protected"));
            assertThat(other.member("fra").secrets()).isEmpty();

            other.editSpec(
                    BackupLocation.key("first"),
                    spec -> spec.put("readOnly", true).remove("controlCluster"));
            await().until(() -> !other.backups().isEmpty());
            other.editPolicy(spec -> spec.remove("backup"));
            other.request("unnamed", "'type': 'Restore', " + LATEST);
            assertThat(awaitEnd(other, "unnamed").reason()).isEqualTo("NoRestorePoint");
            other.request(
                    "copy", "'type': 'Restore', " + LATEST.replace("{", "{'location': 'first', "));
            assertThat(awaitEnd(other, "copy").reason()).isEqualTo("Completed");
            assertThat(
                            other.member("fra")
                                    .createClaimDirectory(ReplicationTestbed.CLAIM)
                                    .resolve("journal"))
                    .hasContent("good");
        }
        awaitListed(1);
    }

    @Test
    void theControlClusterIsBackedUpEvenIfTheVolumesBackupsCannotBeListed() throws Exception {
        S3Bucket s3 = server.createBucket("unlisted", Optional.empty()).s3();
        try (var proxy =
                new BreakingProxy(URI.create(s3.endpoint()).getPort(), "index%2Fvolumes%2F[ &]")) {
            putSecondLocation(s3, proxy);

            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> {
                        assertThat(federation.events())
                                .anyMatch(event ->
                                        event.startsWith("BucketUnreachable: cannot list"));
                        assertThat(controlBackups(s3)).isNotEmpty();
                    });
        }
    }

    @Test
    void aDeniedUploadStaysReportedUntilOneSucceeds() {
        federation.putLocation(
                new BucketAccess(access.s3(), SeaweedFs.READER, SeaweedFs.PASSWORD, SeaweedFs.KEY),
                "first");
        await().atMost(Duration.ofSeconds(30))
                .until(() -> run("'type': 'Backup'").reason().equals("AccessDenied"));

        await().during(Duration.ofSeconds(3))
                .until(() -> federation.status().hasReason("AccessDenied"));

        federation.putLocation(access, "first");
        await().atMost(Duration.ofSeconds(30))
                .until(() -> run("'type': 'Backup'").reason().equals("Completed"));
        awaitBackedUp("Stored");
    }

    @Test
    void aMissingSecretIsReportedUntilItIsBack() throws Exception {
        federation.editSpec(
                BackupLocation.key("first"),
                spec -> spec.withObject("/credentialsRef").put("name", "absent"));
        awaitBackedUp("InvalidSecret");

        federation.editSpec(
                BackupLocation.key("first"),
                spec -> spec.withObject("/credentialsRef").put("name", "first"));

        awaitBackedUp("Stored");
    }

    @Test
    void aBackupOfTheControlClusterThatTakesTooLongIsGivenUp() {
        federation.beforeArchive(() -> federation.skip(Duration.ofSeconds(91)));
        federation.editSpec(
                BackupLocation.key("first"),
                spec -> spec.withObject("/controlCluster").put("interval", "1s"));

        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() ->
                        assertThat(federation.events())
                                .contains("BucketSlow: the backup took more than 90 s"));
    }

    @Test
    void aNewLeaderBacksUpOnlyAfterTheMembersCouldShowARollback() {
        federation.stopLeader();
        var archives = new AtomicInteger();
        federation.beforeArchive(archives::incrementAndGet);
        federation.member("fra").setReachable(false);
        federation.editSpec(
                BackupLocation.key("first"),
                spec -> spec.withObject("/controlCluster").put("interval", "1s"));
        federation.startLeader(9);
        await().during(Duration.ofSeconds(3)).until(() -> archives.get() == 0);

        federation.member("fra").setReachable(true);

        await().atMost(Duration.ofSeconds(30)).until(() -> archives.get() > 0);
    }

    private void putSecondLocation(S3Bucket s3, BreakingProxy proxy) {
        var proxied =
                new S3Bucket(
                        "http://127.0.0.1:" + proxy.port(),
                        "",
                        s3.bucket(),
                        s3.prefix(),
                        "",
                        Optional.empty());
        federation.putLocation(
                new BucketAccess(proxied, SeaweedFs.USER, SeaweedFs.PASSWORD, SeaweedFs.KEY),
                "second");
    }

    private List<S3Object> controlBackups(S3Bucket s3) {
        return server.client()
                .listObjectsV2(
                        request -> request.bucket(s3.bucket()).prefix("prod/eu/index/control/"))
                .contents();
    }

    private List<S3Object> objects(String folder) {
        return server.client()
                .listObjectsV2(request ->
                        request.bucket(access.s3().bucket())
                                .prefix("prod/eu/" + folder + "/volumes/"))
                .contents();
    }

    private RecoveryOperation.Status run(String fields) {
        String name = "operation-" + ++count;
        federation.request(name, fields);
        return awaitEnd(federation, name);
    }

    private void awaitBackedUp(String reason) {
        awaitStatus(
                federation,
                status ->
                        Condition.find(status.conditions(), "BackedUp")
                                .filter(found -> found.reason().equals(reason))
                                .isPresent());
    }

    private void awaitNextCopy() {
        Instant start = federation.now();
        awaitStatus(
                federation,
                status ->
                        status.phase().equals("Protected")
                                && status.replicas()
                                        .getFirst()
                                        .cutTime()
                                        .orElseThrow()
                                        .isAfter(start));
    }

    private void awaitListed(int backups) {
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() ->
                        assertThat(federation.backups())
                                .flatMap(backup -> backup.status().points())
                                .hasSize(backups));
    }

    private Path journal(String member) {
        return federation
                .member(member)
                .createClaimDirectory(ReplicationTestbed.CLAIM)
                .resolve("journal");
    }
}
