package dev.portolan.replication.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.ReplicaStatus;
import dev.portolan.replication.fake.ReplicationTestbed;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Tests the conditions that report a protection which cannot be provided. */
@Timeout(90)
class PolicyConditionsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir Path root;

    @Test
    void wrongClassMapAndImpossibleRpoAreReportedAndTheCopyStays() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var _ = new WriterPod(federation, "fra")) {
            federation.protect("fra", "fra");
            await().atMost(TIMEOUT).until(() -> federation.conditionReasons().contains("Fresh"));

            federation.removeDefaultStorageClass("lon");
            federation.editPolicy(
                    spec -> spec.put("rpo", "1ms").putObject("storageClassMap").put("", "typo"));

            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(federation.conditionReasons())
                                    .contains("StorageClassMissing", "RpoUnachievable"));
            assertThat(federation.status().conditions())
                    .anyMatch(condition ->
                            condition.message().startsWith("lon has no storage class typo"));
            assertThat(federation.status().replicas())
                    .singleElement()
                    .matches(ReplicaStatus::verified);

            federation.editPolicy(
                    spec -> spec.put("rpo", "3s").putObject("storageClassMap").put("", "standard"));

            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(federation.conditionReasons())
                                    .contains("Fresh")
                                    .doesNotContain("StorageClassMissing"));
        }
    }

    @Test
    void aHardwareWatchdogThatDoesNotWorkIsReportedUntilItDoes() throws Exception {
        try (var federation = new ReplicationTestbed(root, "fra", "lon");
                var _ = new WriterPod(federation, "fra")) {
            federation.protect("fra", "fra");
            await().atMost(TIMEOUT)
                    .until(() -> federation.conditionReasons().contains("OneWriter"));

            federation.setDeviceFailure(Optional.of("cannot open /dev/typo"));

            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(federation.status().conditions())
                                    .filteredOn(condition -> condition.reason().equals("Unguarded"))
                                    .map(Condition::message)
                                    .containsExactly(
                                            "cannot open /dev/typo; a failover would need an"
                                                    + " attestation"));

            federation.setDeviceFailure(Optional.empty());

            await().atMost(TIMEOUT)
                    .until(() -> federation.conditionReasons().contains("OneWriter"));
        }
    }
}
