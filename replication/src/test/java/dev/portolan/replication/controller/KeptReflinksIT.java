package dev.portolan.replication.controller;

import static dev.portolan.replication.fake.ReplicationTestbed.CLAIM;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.replication.fake.FakeVolumeMember;
import dev.portolan.replication.fake.ReplicationTestbed;
import dev.portolan.replication.generation.LoopFileSystem;
import dev.portolan.replication.generation.StoreFixture;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Checks that an agent keeps reflinks only in a volume that its member writes and has mounted. */
@Timeout(90)
@Tag("slow")
class KeptReflinksIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir Path root;

    @Test
    void reflinksEndWithTheMountWithTheRoleAndWithTheProtection() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var fra = mountClaim(federation.member("fra"), "fra.img");
                var lon = mountClaim(federation.member("lon"), "lon.img")) {
            StoreFixture.shell(fra.mountPoint(), "truncate -s 40M db");
            federation.protect("fra", "fra");
            writeUntilKept(fra);

            federation.member("fra").refuseMounts();
            await().atMost(TIMEOUT).until(() -> fra.openClones() == 0);
            federation.member("fra").mountOnly(_ -> true);
            writeUntilKept(fra);

            TestbedProbes.awaitStatus(federation, status -> status.phase().equals("Protected"));
            federation.request("move", "'type': 'Relocate', 'target': 'lon'");
            assertThat(TestbedProbes.awaitEnd(federation, "move").reason()).isEqualTo("Completed");
            await().atMost(TIMEOUT).until(() -> fra.openClones() == 0);
            assertThat(
                            Files.mismatch(
                                    fra.mountPoint().resolve("db"), lon.mountPoint().resolve("db")))
                    .isEqualTo(-1);
            writeUntilKept(lon);

            federation.place("lon");
            federation.deleteApplication();
            await().atMost(TIMEOUT).until(() -> !federation.applicationExists());
            await().atMost(TIMEOUT).until(() -> lon.openClones() == 0);
        }
    }

    private LoopFileSystem mountClaim(FakeVolumeMember member, String image) throws IOException {
        return LoopFileSystem.mount(
                LoopFileSystem.Kind.XFS, root.resolve(image), member.createClaimDirectory(CLAIM));
    }

    /** A snapshot's own clone is open only for a moment. */
    private static void writeUntilKept(LoopFileSystem volume) {
        await().atMost(TIMEOUT)
                .during(Duration.ofMillis(500))
                .until(() -> {
                    StoreFixture.shell(volume.mountPoint(), "echo x >> db");
                    return volume.openClones() > 0;
                });
    }
}
