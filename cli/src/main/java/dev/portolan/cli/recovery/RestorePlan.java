package dev.portolan.cli.recovery;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.report.ExplainReport;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.BackupLocation;
import dev.portolan.model.volume.ExternalStorage;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeBackup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The restore points to which an application would roll back, and the writes that it would lose.
 * Pure.
 *
 * @param choice the user's choice, limited to points that lose no more than the report says
 * @param points the point of each volume group
 */
public record RestorePlan(
        ProtectedApplication application,
        RestorePoint.Choice choice,
        Map<String, RestorePoint> points) {
    /** The difference between two clocks that does not count as a fault. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    /**
     * Checks that the point with the latest date can be taken for the last one made. Backups and
     * retained copies are ordered only by their dates.
     *
     * @throws ClientException if that date is in the future
     */
    public static void checkLatest(Instant latest, Instant now) {
        if (latest.isAfter(now.plus(MAX_CLOCK_SKEW))) {
            throw new ClientException(
                    "the newest restore point is dated "
                            + latest
                            + ", which is in the future: a clock is or was wrong, so another may"
                            + " have newer data; list them, and choose with --as-of");
        }
    }

    /**
     * Returns a time that chooses the latest backups of some applications, each given as {@code
     * NAMESPACE/APPLICATION}.
     *
     * @throws ClientException as {@link #checkLatest} does
     */
    public static Instant timeOfLatest(
            Set<String> applications, List<VolumeBackup> backups, Instant now) {
        Instant latest =
                backups.stream()
                        .filter(backup -> applications.contains(backup.application()))
                        .flatMap(backup -> backup.status().points().stream())
                        .map(RestorePoint::time)
                        .reduce(now, Comparators::max);
        checkLatest(latest, now);
        return latest;
    }

    /**
     * Plans a restore.
     *
     * @param available the points of each volume group, newest first
     * @throws ClientException if a group has no such point
     */
    public static RestorePlan of(
            ProtectedApplication application,
            Map<String, List<RestorePoint>> available,
            RestorePoint.Choice choice) {
        Optional<String> refusal =
                ExternalStorage.refusal(application, RecoveryOperation.Type.Restore);
        if (refusal.isPresent()) {
            throw new ClientException(refusal.get());
        }
        if (available.isEmpty()) {
            throw new ClientException(
                    application.qualifiedName()
                            + " has no restore points yet; see `portolan dr status`");
        }
        Map<String, RestorePoint> points;
        try {
            points = choice.resolve(available);
        } catch (IllegalArgumentException e) {
            throw new ClientException(String.valueOf(e.getMessage()));
        }
        Optional<Instant> oldest =
                points.entrySet().stream()
                        .map(group ->
                                choice.substituteFor(
                                                group.getValue(),
                                                available.getOrDefault(group.getKey(), List.of()))
                                        .orElse(group.getValue())
                                        .time())
                        .min(Comparator.naturalOrder());
        return new RestorePlan(
                application,
                new RestorePoint.Choice(
                        choice.asOf(),
                        choice.generation(),
                        oldest,
                        choice.retainedFrom(),
                        choice.backupOf(),
                        choice.location()),
                points);
    }

    public String report(Instant now) {
        Instant oldest =
                points.values().stream()
                        .map(RestorePoint::time)
                        .min(Comparator.naturalOrder())
                        .orElseThrow();
        String atWorst =
                choice.notBefore()
                        .filter(oldest::isAfter)
                        .map(time ->
                                "\nIf newer snapshots displace a planned one first, it loses at most those after %s (%s ago)."
                                        .formatted(time, age(time, now)))
                        .orElse("");
        return "Restore plan for "
                + application.qualifiedName()
                + ":\n"
                + table(Maps.transformValues(points, point -> List.of(point)), now).stripTrailing()
                + "\nThe application stops, and loses all writes acknowledged after %s (%s ago)."
                        .formatted(oldest, age(oldest, now))
                + atWorst
                + "\nIts current volumes are kept on the primary's node, for `portolan dr fetch`.";
    }

    /** Formats restore points, which are given by volume group. */
    public static String table(Map<String, List<RestorePoint>> points, Instant now) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "GENERATION", "TIME", "AGE", "HELD BY"));
        for (var group : new TreeMap<>(points).entrySet()) {
            for (RestorePoint point : group.getValue()) {
                rows.add(
                        List.of(
                                group.getKey(),
                                point.generation().toString(),
                                point.time().toString(),
                                age(point.time(), now),
                                point.source()
                                        .map(source ->
                                                source.isBackup()
                                                        ? "BackupLocation " + source.location()
                                                        : source.member().value())
                                        .orElse("the primary")));
            }
        }
        return ExplainReport.table(rows);
    }

    /** Formats the backups of volume groups, with one row for each group and location. */
    public static String summary(List<VolumeBackup.Status> backups) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NAMESPACE/APPLICATION/GROUP", "LOCATION", "BACKUPS", "OLDEST", "NEWEST"));
        for (VolumeBackup.Status backup : backups) {
            List<RestorePoint> points = backup.points();
            if (!points.isEmpty()) {
                rows.add(
                        List.of(
                                backup.group(),
                                backup.location(),
                                Integer.toString(points.size()),
                                points.getLast().time().toString(),
                                points.getFirst().time().toString()));
            }
        }
        return rows.size() == 1
                ? "no backups found; see `kubectl get backuplocations`"
                : ExplainReport.table(rows);
    }

    /** Returns a warning unless the last attempt to list a location's bucket has succeeded. */
    static Optional<String> staleListWarning(BackupLocation location) {
        Optional<Condition> ready =
                Condition.find(location.status().conditions(), BackupLocation.READY);
        return ready.filter(Condition::isTrue).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "Warning: the list of backups in BackupLocation %s may be out of date: %s"
                                .formatted(
                                        location.name(),
                                        ready.map(failed ->
                                                        "since "
                                                                + failed.lastTransitionTime()
                                                                + ", "
                                                                + failed.message())
                                                .orElse("it has not been checked yet")));
    }

    private static String age(Instant time, Instant now) {
        Duration age = now.isAfter(time) ? Duration.between(time, now) : Duration.ZERO;
        return "%d:%02d:%02d".formatted(age.toHours(), age.toMinutesPart(), age.toSecondsPart());
    }
}
