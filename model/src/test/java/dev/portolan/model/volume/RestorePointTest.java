package dev.portolan.model.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

class RestorePointTest {
    private final Map<String, List<RestorePoint>> groups =
            Map.of(
                    "data",
                    List.of(point(3, 30), point(2, 20), point(1, 10)),
                    "logs",
                    List.of(point(8, 25), point(7, 15)));

    @Test
    void choosesEachGroupsNewestPointAtOrBeforeTheTime() {
        assertThat(asOf(20, 15).resolve(groups))
                .isEqualTo(Map.of("data", point(2, 20), "logs", point(7, 15)));
    }

    @Test
    void refusesAPointThatIsOlderThanThePlannedOne() {
        assertThatThrownBy(() -> asOf(20, 16).resolve(groups))
                .hasMessageContaining("group logs retains no generation");
    }

    /** Whenever the user plans and confirms, the default retention leaves one of the two. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 7, 20, 45, 60, 300})
    void aPlannedPointOrItsSubstituteOutlastsFiveMinutesOfSnapshots(int intervalSeconds) {
        List<List<RestorePoint>> lists = new ArrayList<>(List.of(List.of()));
        for (int second = 610; second < 1500; second += intervalSeconds) {
            List<RestorePoint> all = new ArrayList<>(lists.getLast());
            all.addFirst(point(second, second));
            lists.add(
                    Retention.DEFAULT.select(all.stream().map(RestorePoint::time).toList()).stream()
                            .mapToObj(all::get)
                            .toList());
        }
        int delay = 300 / intervalSeconds;

        for (int planned = 1; planned + delay < lists.size(); planned++) {
            List<RestorePoint> listed = lists.get(planned);
            for (RestorePoint chosen : listed.subList(0, Math.min(2, listed.size()))) {
                RestorePoint atWorst =
                        asOf(chosen.time().getEpochSecond(), 0)
                                .substituteFor(chosen, listed)
                                .orElse(chosen);
                RestorePoint.Choice confirmed =
                        asOf(chosen.time().getEpochSecond(), atWorst.time().getEpochSecond());

                assertThat(atWorst.time()).isAfter(chosen.time().minusSeconds(120));
                assertThat(lists.subList(planned, planned + delay + 1))
                        .allMatch(later ->
                                later.contains(chosen)
                                        || confirmed
                                                .substituteFor(chosen, later)
                                                .equals(Optional.of(atWorst)));
            }
        }
    }

    @Test
    void noSubstituteIsOlderThanPermittedOrReplacesTheLastPointOfAMinute() {
        List<RestorePoint> points = List.of(point(4, 120), point(3, 70), point(1, 50));

        assertThat(asOf(65, 50).substituteFor(point(2, 65), points)).contains(point(1, 50));
        assertThat(asOf(65, 51).substituteFor(point(2, 65), points)).isEmpty();
        assertThat(asOf(70, 0).substituteFor(point(3, 70), points)).isEmpty();
        assertThat(asOf(300, 0).substituteFor(point(5, 300), points)).isEmpty();
    }

    @Test
    void refusesANumberForSeveralGroups() {
        var choice =
                new RestorePoint.Choice(
                        Optional.empty(),
                        Optional.of(new Generation(2)),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());

        assertThatThrownBy(() -> choice.resolve(groups)).hasMessageContaining("choose a time");
    }

    @Test
    void thinningKeepsTheNewestPointsAndReachesBackDays() {
        List<RestorePoint> points =
                IntStream.range(0, 3000).mapToObj(i -> point(3000 - i, (3000 - i) * 600L)).toList();

        List<RestorePoint> listed = RestorePoint.thin(points, 16);

        assertThat(listed).hasSizeLessThanOrEqualTo(16).containsAll(points.subList(0, 8));
        assertThat(listed.getLast().time())
                .isBefore(points.getFirst().time().minus(Duration.ofDays(2)));
    }

    private static RestorePoint.Choice asOf(long second, long notBefore) {
        return new RestorePoint.Choice(
                Optional.of(Instant.ofEpochSecond(second)),
                Optional.empty(),
                Optional.of(Instant.ofEpochSecond(notBefore)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static RestorePoint point(long generation, long second) {
        return new RestorePoint(new Generation(generation), Instant.ofEpochSecond(second));
    }

    @Test
    void backupsCorrespondToGroupsByNameOrIfEachSideHasOne() {
        var member = new ClusterName("fra");
        List<VolumeBackup> backups =
                List.of(
                        backup("offsite", "shop/db/data", 1),
                        backup("offsite", "shop/db/logs", 2),
                        backup("other", "shop/db/data", 3));
        BiFunction<String, Set<String>, Map<String, List<Long>>> offered =
                (location, groups) ->
                        Maps.transformValues(
                                VolumeBackup.pointsFor(
                                        backups, location, "shop/db", groups, member),
                                points ->
                                        points.stream()
                                                .map(point -> point.generation().value())
                                                .toList());

        assertThat(offered.apply("offsite", Set.of("logs", "cache")))
                .isEqualTo(Map.of("logs", List.of(2L), "cache", List.of()));
        assertThat(offered.apply("offsite", Set.of("default")))
                .isEqualTo(Map.of("default", List.of()));
        assertThat(offered.apply("other", Set.of("default")))
                .isEqualTo(Map.of("default", List.of(3L)));
    }

    private static VolumeBackup backup(String location, String group, long generation) {
        return new VolumeBackup(
                "name",
                new VolumeBackup.Status(
                        location,
                        group,
                        List.of(new RestorePoint(new Generation(generation), Instant.EPOCH))));
    }
}
