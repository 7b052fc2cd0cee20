package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Follows docs/guides/cluster-inventory.md with kubectl. */
@Tag("slow")
class InventoryGuideIT {
    @Test
    void theExamplesAccountReadsValidProfilesAndNoSecrets(@TempDir Path home) throws Exception {
        try (var federation = KubectlFederation.start(1, 171, home)) {
            federation.apply(
                    Files.readString(Path.of("../deploy/examples/cluster-inventory.yaml")));
            String token =
                    "--token="
                            + federation
                                    .run(
                                            "create",
                                            "token",
                                            "inventory-reader",
                                            "-n",
                                            "portolan-system")
                                    .strip();
            String member = federation.federation().members().getFirst().name().value();

            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertThat(
                                            federation.run(
                                                    token,
                                                    "get",
                                                    "clusterprofiles",
                                                    "-n",
                                                    "portolan-system"))
                                    .containsPattern(member + " +portolan +v1\\.\\S+ +True"));
            assertThat(
                            federation
                                    .kubectl()
                                    .run(token, "get", "secrets", "-n", "portolan-system")
                                    .err())
                    .contains("Forbidden");

            Path profile = home.resolve("profile.yaml");
            Files.writeString(
                    profile,
                    federation.run(
                            "get",
                            "clusterprofile",
                            member,
                            "-n",
                            "portolan-system",
                            "-o",
                            "yaml"));
            federation.run(
                    "replace",
                    "--subresource=status",
                    "--validate=strict",
                    "--dry-run=server",
                    "-f",
                    profile.toString());
        }
    }
}
