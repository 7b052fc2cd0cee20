package dev.portolan.replication.controller;

import static dev.portolan.replication.controller.TestbedProbes.awaitStatus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.fake.ReplicationTestbed;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/**
 * Checks that an enforced RPO bounds what a failover loses, with real agents and a lease that is
 * much longer.
 */
@Timeout(90)
@Tag("slow")
class EnforcedRpoIT {
    private static final Duration RPO = Duration.ofSeconds(3);

    @TempDir Path root;
    private ReplicationTestbed federation;
    private WriterPod writer;

    @BeforeEach
    void protect() throws Exception {
        federation = new ReplicationTestbed(root, "fra", "lon");
        federation.protect("fra", "fra");
        federation.editPolicy(
                spec -> spec.put("enforceRpo", true).putObject("fencing").put("leaseTtl", "6s"));
        writer = new WriterPod(federation, "fra");
        awaitStatus(federation, status -> status.phase().equals("Protected"));
        await().atMost(Duration.ofSeconds(20))
                .until(() -> {
                    VolumeGroup primary = federation.member("fra").listGroups().getFirst();
                    return primary.spec()
                            .lease()
                            .filter(terms ->
                                    terms.rpo().isPresent()
                                            && terms.version()
                                                    == primary.status().lease().version())
                            .isPresent();
                });
        Instant enforced = federation.now();
        awaitStatus(
                federation,
                status -> status.replicas().getFirst().cutTime().orElseThrow().isAfter(enforced));
    }

    @AfterEach
    void close() throws InterruptedException {
        writer.close();
        federation.close();
    }

    @Test
    void aPartitionLosesAndReportsNoMoreThanTheRpo() {
        federation.isolate("fra");

        awaitStatus(federation, status -> status.lastRecovery().isPresent());

        Recovery failover = federation.status().lastRecovery().orElseThrow();
        assertThat(failover.maxLossSeconds()).contains(RPO.toSeconds());
        assertThat(writer.writeTimes().getLast())
                .isBetween(failover.lostAfter().orElseThrow(), failover.lostUntil().orElseThrow());
        awaitStatus(federation, _ -> federation.conditionReasons().contains("RpoEnforced"));
    }

    @Test
    void writersPauseWhileTheReplicaIsAwayAndResumeWhenItCatchesUp() throws Exception {
        federation.agent("lon").close();

        awaitStatus(federation, _ -> federation.conditionReasons().contains("RpoEnforced"));
        assertThat(writer.lastDenial())
                .contains("writes are paused until lon confirms a snapshot within the RPO of 3 s");
        federation.startAgent("lon");

        await().atMost(Duration.ofSeconds(20))
                .until(() ->
                        writer.lastDenial().isEmpty()
                                && federation.events().stream()
                                        .anyMatch(event -> event.startsWith("WritesResumed")));
        assertThat(federation.events())
                .anyMatch(event -> event.startsWith("WritesPaused: writes are paused until lon"));
        assertThat(federation.status().epoch()).isEqualTo(new Epoch(1));
    }
}
