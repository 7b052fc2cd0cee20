package dev.portolan.replication.agent;

import static dev.portolan.replication.generation.StoreFixture.EPOCH;
import static dev.portolan.replication.generation.StoreFixture.GROUP;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.VolumeGroupFixture;
import dev.portolan.model.volume.BackupCredentials;
import dev.portolan.model.volume.BackupRule;
import dev.portolan.model.volume.BackupStatus;
import dev.portolan.model.volume.BackupTask;
import dev.portolan.model.volume.BucketAccess;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.Retention;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.bucket.BackupRepository;
import dev.portolan.replication.bucket.ObjectStore;
import dev.portolan.replication.bucket.S3ObjectStore;
import dev.portolan.replication.fake.FakeVolumeMember;
import dev.portolan.replication.fake.LoopbackAgentNetwork;
import dev.portolan.replication.fake.SeaweedFs;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.generation.StoreFixture;
import dev.portolan.replication.generation.WritePause;
import dev.portolan.replication.mover.PeerAuthority;
import dev.portolan.replication.pages.StoreBudget;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** Tests one primary's work on its backups, with SeaweedFS as the bucket. */
@Timeout(120)
@Tag("slow")
class GroupBackupsIT {
    private static final ClusterName SELF = new ClusterName("fra");
    private static final BackupRule KEEP_ONE =
            new BackupRule("first", "1s", new Retention(1, 0, 0), Optional.empty());

    @TempDir private static Path serverDirectory;
    private static SeaweedFs server;

    @TempDir private Path root;
    private volatile Duration skipped = Duration.ZERO;
    private S3ObjectStore bucket;
    private VolumeGroup.Spec spec;
    private StoreFixture volume;
    private GroupBackups backups;
    private long generation;

    @BeforeAll
    static void startServer() throws IOException {
        server = new SeaweedFs(serverDirectory);
    }

    @AfterAll
    static void stopServer() {
        Optional.ofNullable(server).ifPresent(SeaweedFs::close);
    }

    @BeforeEach
    void backUpOnce() throws IOException {
        BucketAccess access = server.createBucket(UUID.randomUUID().toString(), Optional.empty());
        bucket = new S3ObjectStore(access, Duration.ofSeconds(30));
        spec = start(access);
        backUp();
    }

    @AfterEach
    void close() {
        backups.close();
        await().until(() ->
                StoreFixture.names(volume.root).stream()
                        .noneMatch(name -> name.startsWith("staging-")));
        bucket.close();
    }

    @Test
    void prunesNothingWhileARestoreMayReadABackup() throws IOException {
        spec =
                spec.withRollback(
                        Optional.of(
                                new Rollback(
                                        Rollback.Stage.Prepare,
                                        new Generation(1),
                                        Optional.empty())));
        backUp();
        backUp(); // It starts only when the work on the previous one has ended.
        assertThat(bucket.list(BackupRepository.INDEXES)).hasSize(3);

        spec = spec.withRollback(Optional.empty());
        backUp();
        await().untilAsserted(() -> assertThat(bucket.list(BackupRepository.INDEXES)).hasSize(1));
    }

    @Test
    void noticesAnEmptiedBucketBeforeTheNextBackupIsDue() throws IOException {
        for (ObjectStore.Item item : bucket.list("")) {
            assertThat(bucket.delete(item)).isTrue();
        }
        skipped = Duration.ofMinutes(5);

        awaitReport(report ->
                report.damage()
                        .map(BackupStatus.Damage::message)
                        .equals(Optional.of("its index is missing")));

        backUp();
        awaitReport(report -> report.damage().isEmpty() && report.verified().isPresent());
    }

    @Test
    void anOutageIsReportedOnlyWhileItLasts() throws IOException {
        server.kill();
        try {
            skipped = Duration.ofMinutes(5);
            awaitReport(report -> report.problem().isPresent());
        } finally {
            server.start();
        }

        awaitReport(report -> report.problem().isEmpty() && report.damage().isEmpty());
    }

    private VolumeGroup.Spec start(BucketAccess access) throws IOException {
        var credentials = new BackupCredentials(Optional.of(access), Optional.empty());
        var member = new FakeVolumeMember(root.resolve("claims"));
        member.secrets()
                .put(BackupCredentials.secretKey(GROUP).name(), credentials.toSecret(GROUP));
        var ports =
                new AgentPorts(
                        member,
                        member,
                        AgentNode.WHOLE_MEMBER,
                        new LoopbackAgentNetwork(),
                        new AgentClock(System::nanoTime, () -> Instant.now().plus(skipped)),
                        PauseBarrier.NEVER_PAUSED);
        Duration timeout = Duration.ofSeconds(30);
        var options =
                new VolumeAgentOptions(
                        Duration.ofMillis(50),
                        Duration.ofMillis(100),
                        timeout,
                        timeout,
                        PeerAuthority.create(Instant.now()).issue(SELF, Instant.now()).tls());
        volume = new StoreFixture(root);
        backups =
                new GroupBackups(
                        new GroupEnvironment(
                                SELF,
                                ports,
                                new MemberWriteGate(),
                                options,
                                StoreBudget.of(root),
                                new RetentionClock(ports.clock(), root),
                                0,
                                0),
                        volume.root,
                        volume.store,
                        _ -> true);
        return VolumeGroupFixture.spec(GROUP, VolumeGroup.Role.Primary, List.of("data"), EPOCH)
                .withBackup(
                        Optional.of(
                                new BackupTask(
                                        credentials.digest(),
                                        Optional.of(KEEP_ONE),
                                        Optional.empty())));
    }

    /** Takes a snapshot a minute after the last, and waits until it is in the bucket. */
    private void backUp() {
        var id = new GenerationId(EPOCH, new Generation(++generation));
        Instant time = Instant.EPOCH.plusSeconds(60 * generation);
        try (StagedGeneration staged =
                volume.store.stageSnapshot(
                        id, Map.of("data", volume.volume), WritePause.stoppedAt(time))) {
            staged.commit();
        }
        awaitReport(report -> report.last().equals(Optional.of(time)));
    }

    private void awaitReport(Predicate<BackupStatus> expected) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    var _ =
                            backups.follow(
                                    new VolumeGroup(
                                            GROUP.namespace(),
                                            "orders-data",
                                            spec,
                                            VolumeGroupStatus.EMPTY));
                    assertThat(backups.report()).matches(expected);
                });
    }
}
