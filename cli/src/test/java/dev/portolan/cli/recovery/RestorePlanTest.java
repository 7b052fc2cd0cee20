package dev.portolan.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeBackup;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Set;

class RestorePlanTest {
    private static final Instant NOW = Instant.parse("2026-03-01T03:00:00Z");

    @Test
    void takesNoPointFromTheFutureForTheLatest() {
        RestorePlan.checkLatest(NOW.plusSeconds(60), NOW);

        assertThatThrownBy(() -> RestorePlan.checkLatest(NOW.plusSeconds(61), NOW))
                .hasMessageContainingAll("2026-03-01T03:01:01Z", "--as-of");
    }

    @Test
    void aFailoverNeitherSkipsNorTrustsABackupFromTheFuture() {
        var backups =
                List.of(
                        new VolumeBackup(
                                "name",
                                new VolumeBackup.Status(
                                        "offsite",
                                        "shop/db/data",
                                        List.of(new RestorePoint(new Generation(1), NOW)))));
        Instant earlier = NOW.minusSeconds(3600);

        assertThat(RestorePlan.timeOfLatest(Set.of("shop/db"), backups, NOW.minusSeconds(5)))
                .isEqualTo(NOW);
        assertThat(RestorePlan.timeOfLatest(Set.of("shop/other"), backups, earlier))
                .isEqualTo(earlier);
        assertThatThrownBy(() -> RestorePlan.timeOfLatest(Set.of("shop/db"), backups, earlier))
                .hasMessageContaining("--as-of");
    }
}
