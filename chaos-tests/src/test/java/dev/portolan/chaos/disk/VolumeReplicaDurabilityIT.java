package dev.portolan.chaos.disk;

import static dev.portolan.chaos.disk.VolumeReplicaProcess.GROUP;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.chaos.disk.PowerCut.EntryDurability;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.generation.WritePause;
import dev.portolan.replication.mover.GenerationSender;
import dev.portolan.replication.mover.PeerAuthority;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a volume replica keeps what it has acknowledged through power cuts and disk faults.
 */
@Tag("slow")
@Timeout(300)
class VolumeReplicaDurabilityIT {
    private static final ClusterName MEMBER = new ClusterName("fra");
    private static final Epoch EPOCH = new Epoch(1);
    private static final PowerCut WORST_CASE =
            PowerCut.losingAll(EntryDurability.SYNCED_WITH_DIRECTORY);

    private final PeerAuthority.MemberCredentials credentials =
            PeerAuthority.create(Instant.now()).issue(MEMBER, Instant.now());
    private final Random random = new Random(1);

    @TempDir private Path scratch;
    private FaultyDisk disk;
    private Path volume;
    private Path restored;
    private GenerationStore source;
    private Process replica;
    private int port;
    private long number;
    private GenerationManifest acknowledged;

    @BeforeEach
    void start() throws Exception {
        ExternalPrograms.require("gcc");
        Optional<PreloadLibrary> library =
                PreloadLibrary.build(Path.of("src/main/c/powercut.c"), scratch);
        assumeTrue(library.isPresent(), "simulated power cuts need Linux");
        disk =
                FaultyDisk.create(
                        library.orElseThrow(), scratch.resolve("disk"), scratch.resolve("side"));
        restored = Files.createDirectory(disk.directory().resolve("volume"));
        volume = Files.createDirectory(scratch.resolve("volume"));
        Files.createDirectory(volume.resolve("tables"));
        source = GenerationStore.open(GROUP, scratch.resolve("source"));
        startReplica();
        replicate();
    }

    @AfterEach
    void stop() {
        if (replica != null) {
            replica.destroyForcibly().onExit().join();
        }
    }

    @Test
    @Tag("long")
    void acknowledgedGenerationsSurvivePowerCutsAtRandomMoments() throws Exception {
        for (int round = 0; round < 8; round++) {
            replicate();
            CompletableFuture.delayedExecutor(random.nextInt(700), TimeUnit.MILLISECONDS)
                    .execute(replica::destroyForcibly);
            assertThatThrownBy(this::replicateUntilFailure)
                    .isInstanceOfAny(ReplicationException.class, IOException.class);
            cutPowerAndCheck(
                    round % 2 == 0
                            ? WORST_CASE
                            : PowerCut.losingSome(EntryDurability.SYNCED_WITH_DIRECTORY, random));
            startReplica();
        }
    }

    @Test
    void theCheckNoticesADiskThatIgnoresSyncs() throws Exception {
        disk.ignoreSyncs();
        replicate();
        assertThatThrownBy(() -> cutPowerAndCheck(WORST_CASE)).isInstanceOf(AssertionError.class);
    }

    @Test
    void aFailedSyncOrWriteIsNeverAcknowledged() throws Exception {
        disk.failSyncs();
        assertThatThrownBy(this::replicate).hasMessageContaining("Input/output error");
        disk.clearFaults();
        replicate();
        disk.simulateFull();
        assertThatThrownBy(this::replicate).hasMessageContaining("No space left on device");
        disk.clearFaults();
        replicate();
        cutPowerAndCheck(WORST_CASE);
    }

    @Test
    void aRestoredVolumeSurvivesAPowerCut() throws Exception {
        replicate();
        long syncs = disk.syncCount();
        replica.getOutputStream().write('\n');
        replica.getOutputStream().flush();
        assertThat(replica.waitFor()).isZero();
        assertThat(disk.syncCount()).as("the library sees the restore").isGreaterThan(syncs);
        disk.cutPower(WORST_CASE);
        assertThat(source.matchesVolumes(acknowledged, Map.of("data", restored))).isTrue();
    }

    private void cutPowerAndCheck(PowerCut powerCut) throws IOException {
        stop();
        disk.cutPower(powerCut);
        Path store = disk.directory().resolve("store");
        GenerationStore recovered = GenerationStore.open(GROUP, store);
        assertThat(recovered.all()).contains(acknowledged);
        recovered.all().forEach(recovered::verify);
        assertThat(store).isDirectoryNotContaining("glob:**damaged-*");
    }

    private void startReplica() throws IOException {
        var builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        VolumeReplicaProcess.class.getName(),
                        disk.directory().resolve("store").toString(),
                        restored.toString(),
                        credentials.authority(),
                        credentials.certificate(),
                        credentials.key());
        builder.environment().putAll(disk.environment());
        replica = builder.redirectErrorStream(true).start();
        String line =
                replica.inputReader()
                        .lines()
                        .filter(text -> text.startsWith("port "))
                        .findFirst()
                        .orElseThrow();
        port = Integer.parseInt(line.substring("port ".length()));
    }

    private void replicateUntilFailure() throws IOException {
        while (true) {
            replicate();
        }
    }

    /** Rewrites one of three large files, often enough for garbage collections, and sends it. */
    private void replicate() throws IOException {
        number++;
        byte[] content = new byte[8 << 20];
        random.nextBytes(content);
        Files.write(volume.resolve("tables/" + number % 3), content);
        Files.writeString(volume.resolve("tables/small-" + number), "round " + number);
        try (StagedGeneration staged =
                        source.stageSnapshot(
                                new GenerationId(EPOCH, new Generation(number)),
                                Map.of("data", volume),
                                WritePause.stoppedAt(Instant.EPOCH));
                var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            staged.commit();
            socket.setSoTimeout(20_000);
            new GenerationSender(MEMBER, credentials.tls())
                    .send(socket, MEMBER, source, staged.manifest(), EPOCH);
            acknowledged = staged.manifest();
        }
    }
}
