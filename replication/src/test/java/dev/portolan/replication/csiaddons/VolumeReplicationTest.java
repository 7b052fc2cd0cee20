package dev.portolan.replication.csiaddons;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;

class VolumeReplicationTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final String COPIED_AT_NOON = "'lastSyncTime': '" + NOON + "'";

    private final FakeStorageApi api = new FakeStorageApi();

    @ParameterizedTest
    @CsvSource({"Primary, 3, true", "Primary, 2, false", "Secondary, 3, false"})
    void onlyAReportOnTheCurrentGenerationCounts(String state, int observed, boolean isPrimary) {
        String status = "'state': '%s', 'observedGeneration': %d".formatted(state, observed);

        assertThat(withStatus(status).isPrimary()).isEqualTo(isPrimary);
    }

    @ParameterizedTest
    @CsvSource({"0s, 12:00:00", "1h2m3.5s, 10:57:56.5", "2m0s, 11:58:00", "250ms, 11:59:59"})
    void theCopyIsAsOldAsTheStartOfTheLastSync(String duration, String time) {
        String status =
                "'lastSyncTime': '2026-01-01T12:00:00Z', 'lastSyncDuration': '" + duration + "'";

        assertThat(withStatus(status).copyTime())
                .contains(Instant.parse("2026-01-01T" + time + "Z"));
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true", "1, true"})
    void onlyACopyAfterThePromotionIsTheFirst(int promotedAfterSeconds, boolean awaits) {
        VolumeReplication replication = withStatus(COPIED_AT_NOON);
        replication.promote(new Epoch(1), NOON.plusSeconds(promotedAfterSeconds));

        assertThat(replication.awaitsFirstCopy()).isEqualTo(awaits);
    }

    @Test
    void aPrimaryWithoutAnyCopyAwaitsTheFirst() {
        VolumeReplication replication = withStatus("");
        replication.promote(new Epoch(1), NOON);

        assertThat(replication.awaitsFirstCopy()).isTrue();
    }

    @Test
    void aNewEpochAwaitsAnotherCopyOnlyAfterADemotion() {
        VolumeReplication replication = withStatus(COPIED_AT_NOON);
        replication.promote(new Epoch(1), NOON.minusSeconds(1));
        replication.promote(new Epoch(2), NOON.plusSeconds(1));
        assertThat(replication.awaitsFirstCopy()).isFalse();

        replication.demote();
        replication.promote(new Epoch(3), NOON.plusSeconds(2));
        assertThat(replication.awaitsFirstCopy()).isTrue();
    }

    @Test
    void aPromotionClearsAStatusThatPredatesTheDemotion() {
        VolumeReplication replication = withStatus("'state': 'Primary'");
        replication.promote(new Epoch(1), NOON);
        replication.promote(new Epoch(2), NOON);
        assertThat(reportedState()).isEqualTo("Primary");

        replication.demote();
        replication.promote(new Epoch(3), NOON);

        assertThat(reportedState()).isEmpty();
    }

    private String reportedState() {
        return api.require(StorageKind.VolumeReplication, "data").text("status", "state");
    }

    private VolumeReplication withStatus(String status) {
        api.put(
                StorageKind.VolumeReplication,
                "data",
                """
                'metadata': {'generation': 3}, 'status': {%s},
                'spec': {'dataSource': {'kind': 'PersistentVolumeClaim', 'name': 'data'}}
                """
                        .formatted(status));
        return VolumeReplication.read(api, GroupName.parse("shop/db/data"), "data", "class");
    }
}
