package dev.portolan.replication.status;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.BackupStatus;
import dev.portolan.model.volume.ProtectedApplication.Status;
import dev.portolan.replication.recovery.BackupTasks;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.recovery.ReplicationEffect;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reports an application's backups: the condition BackedUp, which only a policy with backups has,
 * and their times. Pure.
 */
final class BackupCondition {
    private BackupCondition() {}

    static Status update(Status status, RecoveryContext context, ConditionList conditions) {
        List<GroupView> groups = context.view().groups();
        Instant now = context.now().wall();
        if (context.policy().backup().isEmpty()) {
            conditions.remove(Status.BACKED_UP);
            return status.with()
                    .backupLocation("")
                    .lastBackup(Optional.empty())
                    .lastBackupVerification(Optional.empty())
                    .build();
        }
        Optional<Instant> last = oldest(groups, BackupStatus::last);
        conditions.set(
                groups.stream()
                        .flatMap(group -> BackupTasks.problemOf(context, group).stream())
                        .findFirst()
                        .map(problem -> problem.toCondition(Status.BACKED_UP, now))
                        .or(() ->
                                last.map(time ->
                                        Condition.of(
                                                Status.BACKED_UP,
                                                true,
                                                "Stored",
                                                "the newest backup is of " + time,
                                                now)))
                        .orElseGet(() ->
                                new Condition(
                                        Status.BACKED_UP,
                                        "Unknown",
                                        "NoBackup",
                                        "the primary has reported no backup of its epoch yet",
                                        now)));
        return status.with()
                .backupLocation(context.policy().backup().get().location())
                .lastBackup(last.or(status::lastBackup))
                .lastBackupVerification(
                        oldest(groups, BackupStatus::verified).or(status::lastBackupVerification))
                .build();
    }

    /** Returns the oldest of the groups' times, if each has one. */
    private static Optional<Instant> oldest(
            List<GroupView> groups, Function<BackupStatus, Optional<Instant>> time) {
        List<Instant> times =
                groups.stream()
                        .map(BackupTasks::reportOf)
                        .flatMap(time.andThen(Optional::stream))
                        .toList();
        return times.stream()
                .min(Comparator.naturalOrder())
                .filter(_ -> times.size() == groups.size());
    }

    /** Returns a warning when the backups begin to fail, or fail for another reason. */
    static Optional<ReplicationEffect> event(Status before, Status after) {
        Optional<String> earlier =
                Condition.find(before.conditions(), Status.BACKED_UP).map(Condition::reason);
        return Condition.find(after.conditions(), Status.BACKED_UP)
                .filter(condition ->
                        condition.status().equals("False")
                                && !earlier.equals(Optional.of(condition.reason())))
                .map(condition -> RecordEvent.warning(condition.reason(), condition.message()));
    }
}
