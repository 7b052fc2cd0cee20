package dev.portolan.model.volume;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A retained generation, to which a Restore can roll a volume group back.
 *
 * @param generation the snapshot's number
 * @param time the time at which it was taken. Java: on the clock of the primary at that time
 * @param source the holder of the generation, unless that is the group's primary
 */
public record RestorePoint(
        @Required Generation generation, @Required Instant time, Optional<Source> source) {
    /** The most points that one status lists. */
    public static final int MAX_LISTED = 256;

    /** Creates a point that the primary holds. */
    public RestorePoint(Generation generation, Instant time) {
        this(generation, time, Optional.empty());
    }

    /**
     * A holder of generations that sends one to the primary for a Restore.
     *
     * @param member the member that holds the generation
     * @param group the volume group whose snapshot it is, as NAMESPACE/APPLICATION/GROUP. Java: see
     *     {@link GroupName#toString()}
     * @param copy the name of a RetainedCopy, or of a backup; empty for the member's replica. Java:
     *     see {@link VolumeBackup#objectName}
     * @param location for a backup, the BackupLocation from which the member downloads it
     */
    public record Source(
            @Required ClusterName member, @Required String group, String copy, String location) {

        /** Creates a source in a member. */
        public Source(ClusterName member, String group, String copy) {
            this(member, group, copy, "");
        }

        @JsonIgnore
        public boolean isBackup() {
            return !location.isEmpty();
        }
    }

    /**
     * Returns the points that each group can take from the holders of one application's groups,
     * newest first. Groups correspond by name, or if both sides have only one.
     */
    static <T> Map<String, List<RestorePoint>> byGroup(
            Set<String> groups,
            List<T> holders,
            Function<T, GroupName> groupOf,
            Function<T, Stream<RestorePoint>> pointsOf) {
        boolean single =
                groups.size() == 1 && holders.stream().map(groupOf).distinct().count() == 1;
        return Maps.toMap(
                new TreeSet<>(groups),
                group ->
                        holders.stream()
                                .filter(holder ->
                                        single || groupOf.apply(holder).group().equals(group))
                                .flatMap(pointsOf)
                                .sorted(Comparator.comparing(RestorePoint::time).reversed())
                                .toList());
    }

    public RestorePoint heldBy(Source holder) {
        return new RestorePoint(generation, time, Optional.of(holder));
    }

    private Instant minute() {
        return time.truncatedTo(ChronoUnit.MINUTES);
    }

    /**
     * A member's report on its retained generations.
     *
     * @param points the generations, newest first. Java: as {@link #thin} selects them
     * @param prepared the generation of spec.rollback, once it is verified. Java: pinned in {@link
     *     Rollback.Stage#Prepare}
     * @param beforeLosses the generations that are kept because a later one lacks most of their
     *     data, newest first
     */
    public record Report(
            @OpenApi(maxItems = 256) List<RestorePoint> points,
            Generation prepared,
            @OpenApi(maxItems = 16) List<RestorePoint> beforeLosses) {
        public static final Report NONE = new Report(List.of(), Generation.NONE, List.of());

        public Report {
            points = List.copyOf(points);
            beforeLosses = List.copyOf(beforeLosses);
            prepared = prepared == null ? Generation.NONE : prepared;
        }

        public boolean holds(Generation generation) {
            return points.stream().map(RestorePoint::generation).anyMatch(generation::equals);
        }
    }

    /**
     * The choice of a restore point in each volume group, by time or by number.
     *
     * @param asOf chooses each group's newest restore point at or before this time
     * @param generation chooses the restore point with this number. Only for an application with
     *     one volume group
     * @param notBefore a precondition. The operation fails if a chosen point is older. Without the
     *     verb restore it is at least the creation time of the namespace. Java: it keeps a restore
     *     from losing more than its plan showed, if retention has deleted the planned point
     * @param retainedFrom the name of a former application of this namespace. The point is chosen
     *     among its RetainedCopies
     * @param backupOf an application as NAMESPACE/NAME. The point is chosen among its
     *     VolumeBackups. In another namespace, this requires the verb restore on that
     *     ProtectedApplication
     * @param location the BackupLocation of those backups. Defaults to that of the policy. Naming
     *     one requires the verb restore, because it may be another federation's
     */
    public record Choice(
            Optional<Instant> asOf,
            @OpenApi(minimum = 1) Optional<Generation> generation,
            Optional<Instant> notBefore,
            @OpenApi(maxLength = 253) Optional<String> retainedFrom,
            @OpenApi(pattern = "^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?/[a-z0-9.-]{1,253}$")
                    Optional<String> backupOf,
            @OpenApi(maxLength = 253) Optional<String> location) {
        public Choice {
            if (backupOf.isPresent()
                    && (retainedFrom.isPresent() || !backupOf.get().matches("[^/]+/[^/]+"))) {
                throw new IllegalArgumentException(
                        "backupOf must be NAMESPACE/APPLICATION, and excludes retainedFrom");
            }
            if (location.isPresent() && backupOf.isEmpty()) {
                throw new IllegalArgumentException("location needs backupOf");
            }
            if (asOf.isPresent() == generation.isPresent()) {
                throw new IllegalArgumentException("a restore needs either asOf or generation");
            }
        }

        /**
         * Returns the chosen point of each group.
         *
         * @param points the points of each group, newest first
         * @throws IllegalArgumentException naming a group that has no such point
         */
        public Map<String, RestorePoint> resolve(Map<String, List<RestorePoint>> points) {
            if (generation.isPresent() && points.size() > 1) {
                throw new IllegalArgumentException(
                        "each of the application's volume groups numbers its own generations;"
                                + " choose a time instead");
            }
            Map<String, RestorePoint> chosen = new TreeMap<>();
            points.forEach((group, retained) -> {
                Optional<RestorePoint> point = retained.stream().filter(this::accepts).findFirst();
                if (point.isEmpty()) {
                    throw new IllegalArgumentException(
                            "group %s retains no %s".formatted(group, describe())
                                    + "; `portolan dr "
                                    + (backupOf.isPresent() ? "backups" : "restore --list")
                                    + "` shows the restore points");
                }
                chosen.put(group, point.get());
            });
            return chosen;
        }

        /**
         * Returns the point that takes the place of a chosen one that newer snapshots displace
         * before the primary has pinned it. {@link Retention} keeps the last snapshot of a minute,
         * but the others perhaps only for seconds. So this is the last one of the minute before, or
         * else the oldest one of the same minute.
         *
         * @param points the points of the group, newest first, with or without the chosen one
         * @return empty if the chosen point is known to be the last of its minute, or this choice
         *     permits no other
         */
        public Optional<RestorePoint> substituteFor(
                RestorePoint chosen, List<RestorePoint> points) {
            Instant minute = chosen.minute();
            boolean endsMinute =
                    points.reversed().stream()
                            .filter(point -> point.time().isAfter(chosen.time()))
                            .limit(1)
                            .anyMatch(next -> next.minute().isAfter(minute));
            if (endsMinute || retainedFrom.isPresent() || backupOf.isPresent()) {
                return Optional.empty();
            }
            List<RestorePoint> older =
                    points.stream()
                            .filter(point -> accepts(point) && point.time().isBefore(chosen.time()))
                            .toList();
            return Stream.concat(
                            older.stream()
                                    .filter(point ->
                                            point.minute().equals(minute.minusSeconds(60))),
                            older.reversed().stream()
                                    .filter(point -> point.minute().equals(minute)))
                    .findFirst();
        }

        /** Returns true if a point may be chosen. The newest such point is. */
        public boolean accepts(RestorePoint point) {
            return asOf.filter(point.time()::isAfter).isEmpty()
                    && notBefore.filter(point.time()::isBefore).isEmpty()
                    && generation.orElse(point.generation()).equals(point.generation());
        }

        private String describe() {
            return asOf.map(time -> "generation at or before " + time)
                            .orElseGet(() -> "generation " + generation.orElseThrow())
                    + notBefore
                            .map(time ->
                                    " and not before "
                                            + time
                                            + " (notBefore); a planned one may no longer be listed")
                            .orElse("");
        }
    }

    /**
     * Returns at most {@code limit} of the points, which are newest first. If there are more, half
     * of the limit goes to the newest, and a quarter each to the last of an hour and of a day.
     */
    public static List<RestorePoint> thin(List<RestorePoint> points, int limit) {
        return points.size() <= limit
                ? points
                : new Retention(limit / 2, limit / 4, limit / 4)
                        .select(points.stream().map(RestorePoint::time).toList()).stream()
                                .mapToObj(points::get)
                                .toList();
    }
}
