package dev.portolan.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Document;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeBackup;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

class RestorePlanTest {
    private static final Instant NOW = Instant.parse("2026-03-01T03:00:00Z");
    private static final String APPLICATION =
            """
            {"metadata": {"namespace": "shop", "name": "db"},
             "spec": {"policy": "p", "workload": {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "db"}}}
            """;

    @Test
    void takesNoPointFromTheFutureForTheLatest() {
        RestorePlan.checkLatest(NOW.plusSeconds(60), NOW);

        assertThatThrownBy(() -> RestorePlan.checkLatest(NOW.plusSeconds(61), NOW))
                .hasMessageContainingAll("2026-03-01T03:01:01Z", "--as-of");
    }

    @Test
    void permitsAndShowsTheSubstituteOfAPointThatMayNotLast() {
        var newest = new RestorePoint(new Generation(9), NOW.plusSeconds(10));
        var lasting = new RestorePoint(new Generation(5), NOW.minusSeconds(2));
        Function<Instant, RestorePlan> planAsOf =
                time ->
                        RestorePlan.of(
                                ProtectedApplication.read(Document.parse(APPLICATION)),
                                Map.of("data", List.of(newest, lasting)),
                                new RestorePoint.Choice(
                                        Optional.of(time),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty()));

        RestorePlan plan = planAsOf.apply(newest.time());

        assertThat(plan.points()).containsValue(newest);
        assertThat(plan.choice().notBefore()).contains(lasting.time());
        assertThat(plan.report(NOW))
                .containsSubsequence(
                        "acknowledged after " + newest.time(),
                        "at most those after " + lasting.time());
        assertThat(planAsOf.apply(NOW).report(NOW)).doesNotContain("at most");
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
