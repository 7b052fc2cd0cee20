package dev.portolan.replication.view;

import com.google.common.base.Strings;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.RestorePoint;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores a restore point in the reason of a grant, so that a committed rollback completes even if
 * its RecoveryOperation is deleted. The grant's floor is the final snapshot before the rollback, so
 * the numbering of generations goes on, and the replicas stay usable.
 */
public final class RollbackGrant {
    private static final Pattern REASON =
            Pattern.compile(
                    "(?:restore: )?rollback: to generation (\\d+) of (\\S+)(?: from (?:a bucket via"
                        + " )?(\\S+), group (\\S+?)(?:, copy (\\S+?))?(?:, location (\\S+?))?)?(?:;"
                        + " all groups stopped by (\\S+))?");

    private RollbackGrant() {}

    public static String reason(RestorePoint point) {
        return GrantCause.ROLLBACK.formatReason(
                "to generation "
                        + point.generation()
                        + " of "
                        + point.time()
                        + point.source().map(RollbackGrant::describe).orElse(""));
    }

    /**
     * Returns the reason for one of several groups that are rolled back together.
     *
     * @param stopped the time of the latest of their final snapshots
     */
    public static String reason(RestorePoint point, Instant stopped) {
        return reason(point) + "; all groups stopped by " + stopped;
    }

    /**
     * Returns the time that separates the snapshots before a Restore of several groups from those
     * after it.
     */
    public static Optional<Instant> stopTimeOf(String reason) {
        return Optional.of(REASON.matcher(reason))
                .filter(Matcher::matches)
                .map(matcher -> matcher.group(7))
                .map(Instant::parse);
    }

    private static String describe(RestorePoint.Source source) {
        return (source.isBackup() ? " from a bucket via " : " from ")
                + source.member()
                + ", group "
                + source.group()
                + (source.copy().isEmpty() ? "" : ", copy " + source.copy())
                + (source.isBackup() ? ", location " + source.location() : "");
    }

    /**
     * Returns the point to which a grant with this reason rolls back, or empty for any other grant.
     */
    public static Optional<RestorePoint> pointOf(String reason) {
        Matcher matcher = REASON.matcher(reason);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        var generation = new Generation(Long.parseLong(matcher.group(1)));
        String copy = Objects.requireNonNullElse(matcher.group(5), "");
        Optional<RestorePoint.Source> source =
                Optional.ofNullable(matcher.group(3))
                        .map(ClusterName::new)
                        .map(member ->
                                new RestorePoint.Source(
                                        member,
                                        matcher.group(4),
                                        copy,
                                        Strings.nullToEmpty(matcher.group(6))));
        return Optional.of(new RestorePoint(generation, Instant.parse(matcher.group(2)), source));
    }
}
