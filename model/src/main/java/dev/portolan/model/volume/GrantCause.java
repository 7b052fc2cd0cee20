package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;

import java.time.Instant;
import java.util.Optional;

/**
 * The cause of a {@link EpochStore.Grant}. The log stores it, so that a new leader can tell which
 * transition is in progress. A {@code detail} is only for messages.
 */
public sealed interface GrantCause {
    /** The start of protection. */
    record First() implements GrantCause {}

    /** A move without the former primary's final snapshot. */
    record Failover(String detail) implements GrantCause {}

    /** A planned move, which starts from the final snapshot of {@code source}. */
    sealed interface PlannedMove extends GrantCause {
        ClusterName source();
    }

    record Relocate(ClusterName source) implements PlannedMove {}

    record Failback(ClusterName source) implements PlannedMove {}

    /**
     * A rollback, which completes even if its RecoveryOperation is deleted. The grant's floor is
     * the final snapshot before it, so the numbering of generations goes on, and the replicas stay
     * usable.
     *
     * @param stopTime if several groups are rolled back together, the time of the latest of their
     *     final snapshots
     */
    record Restore(RestorePoint point, Optional<Instant> stopTime) implements GrantCause {
        public Restore(RestorePoint point) {
            this(point, Optional.empty());
        }
    }

    /** An abandoned move or rollback: a member that has stepped down resumes. */
    record Return(String detail) implements GrantCause {}

    /**
     * The end of the way back from a move to {@code target}. No write of the two epochs before it
     * was lost.
     */
    record Reversal(ClusterName target, Optional<String> detail) implements GrantCause {}

    /** The end of protection. */
    record Release(String detail) implements GrantCause {}

    /** A grant from a backup of the control cluster. Its transition may have ended long ago. */
    record FromBackup(GrantCause original) implements GrantCause {}

    /** A step by which a restored log catches up with the epoch that the members report. */
    record Resync(Epoch reported) implements GrantCause {}

    /** Returns the cause for which the grant was made, also if it comes from a backup. */
    default GrantCause original() {
        return this;
    }

    /** Returns the point to which the grant rolls back; empty for any other grant. */
    default Optional<RestorePoint> restorePoint() {
        return original() instanceof Restore restore
                ? Optional.of(restore.point())
                : Optional.empty();
    }

    /** Returns the explanation of a grant, for status, events and logs. */
    default String describe(ClusterName primary, Generation floor) {
        return switch (this) {
            case First() -> "protection begins in " + primary + ", where the workload was placed";
            case Failover(String detail) -> "failover: " + detail;
            case PlannedMove move ->
                    "%s: %s resumes from generation %s, the final snapshot of %s; nothing is lost"
                            .formatted(
                                    move instanceof Relocate ? "relocate" : "failback",
                                    primary,
                                    floor,
                                    move.source());
            case Restore(RestorePoint point, Optional<Instant> stopTime) ->
                    "rollback: to generation %s of %s".formatted(point.generation(), point.time())
                            + point.source().map(GrantCause::describe).orElse("")
                            + stopTime.map(time -> "; all groups stopped by " + time).orElse("");
            case Return(String detail) -> "return: " + detail;
            case Reversal(ClusterName target, Optional<String> detail) ->
                    "return: the move to %s was reversed%s; nothing is lost"
                            .formatted(target, detail.map(text -> ", because " + text).orElse(""));
            case Release(String detail) -> "release: " + detail;
            case FromBackup(GrantCause original) -> "restore: " + original.describe(primary, floor);
            case Resync(Epoch reported) ->
                    "restore: the members report " + primary + " as primary in epoch " + reported;
        };
    }

    private static String describe(RestorePoint.Source source) {
        return (source.isBackup() ? " from a bucket via " : " from ")
                + source.member()
                + ", group "
                + source.group()
                + (source.copy().isEmpty() ? "" : ", copy " + source.copy())
                + (source.isBackup() ? ", location " + source.location() : "");
    }
}
