package dev.portolan.replication.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.replication.fake.ReplicationTestbed;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Tests deleting a ProtectedApplication, and creating it again under the same name. */
@Timeout(90)
@Tag("slow")
class ProtectionDeletionIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir Path root;

    @Test
    void deletionWaitsForAFailoverAndSweepsTheLostMemberLater() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var fra = new WriterPod(federation, "fra")) {
            protect(federation, "fra");
            federation.isolate("fra");
            await().atMost(TIMEOUT).until(() -> federation.status().recovery().isPresent());

            federation.deleteApplication();

            await().atMost(TIMEOUT)
                    .until(() -> federation.conditionReasons().contains("DeletionWaits"));
            await().atMost(TIMEOUT).until(() -> federation.status().lastRecovery().isPresent());
            await().during(Duration.ofMillis(500)).until(federation::applicationExists);
            assertThat(fra.content())
                    .startsWith(Files.readAllBytes(WriterPod.journalOf(federation, "lon")));

            federation.place("lon");

            await().atMost(TIMEOUT).until(() -> !federation.applicationExists());
            assertThat(federation.member("lon").listGroups()).isEmpty();
            assertThat(federation.leaseExists()).isFalse();
            federation.heal("fra");
            await().atMost(TIMEOUT).until(() -> federation.member("fra").listGroups().isEmpty());
        }
    }

    @Test
    void recreatedApplicationStartsFromTheWorkloadsOwnVolumes() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var fra = new WriterPod(federation, "fra")) {
            protect(federation, "fra");
            fra.pause();
            federation.deleteApplication();
            await().atMost(TIMEOUT).until(() -> !federation.applicationExists());
            Files.writeString(WriterPod.journalOf(federation, "lon"), "written without protection");

            protect(federation, "lon");

            assertThat(federation.status().primary()).contains(new ClusterName("lon"));
            assertThat(WriterPod.journalOf(federation, "lon"))
                    .hasContent("written without protection");
        }
    }

    @Test
    void grantThatWasNeverReleasedDoesNotMoveTheWorkload() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var fra = new WriterPod(federation, "fra")) {
            protect(federation, "fra");
            fra.pause();

            // Replaces the object, as if its finalizer had been removed by hand.
            federation.protect("lon", "lon");

            await().during(Duration.ofSeconds(1))
                    .atMost(TIMEOUT)
                    .until(() -> federation.conditionReasons().contains("StaleVolumes"));
            assertThat(federation.status().workloadMember()).isEmpty();
            federation.request("move", "'type': 'Relocate', 'target': 'fra'");
            await().atMost(TIMEOUT)
                    .until(() -> federation.operation("move").reason().equals("NotProtected"));
            federation.deleteApplication();
            await().atMost(TIMEOUT).until(() -> !federation.applicationExists());
        }
    }

    private static void protect(ReplicationTestbed federation, String member) {
        federation.protect(member, member);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(federation.status().phase())
                                .as("%s", federation.status())
                                .isEqualTo("Protected"));
    }
}
