package dev.portolan.replication.recovery;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.BackupCredentials;
import dev.portolan.model.volume.BackupProblem;
import dev.portolan.model.volume.BackupRule;
import dev.portolan.model.volume.BackupStatus;
import dev.portolan.model.volume.BackupTask;
import dev.portolan.model.volume.BucketAccess;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.Rollback;
import dev.portolan.replication.view.ApplicationView.GroupView;
import dev.portolan.replication.view.BackupView;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Assigns the work with buckets to a group's primary, and judges its reports. No other member gets
 * credentials. Pure.
 */
public final class BackupTasks {
    /** The time that an upload gets beyond two intervals before the backups count as behind. */
    private static final Duration UPLOAD_TIME = Duration.ofMinutes(1);

    private BackupTasks() {}

    /** Returns the task for the granted primary's spec. */
    static Optional<BackupTask> taskFor(RecoveryContext context, GroupView group) {
        return credentialsFor(context, group)
                .map(credentials ->
                        new BackupTask(
                                credentials.digest(),
                                context.policy()
                                        .backup()
                                        .filter(_ -> credentials.target().isPresent()),
                                context.view().backups().operations().stream()
                                        .flatMap(operation -> requestOf(operation).stream())
                                        .findFirst()));
    }

    /** Returns the request of an operation that is running. */
    public static Optional<BackupTask.Request> requestOf(RecoveryOperation operation) {
        return operation
                .status()
                .startTime()
                .map(start ->
                        new BackupTask.Request(
                                operation.name() + " of " + start, operation.spec().type()));
    }

    private static Optional<BackupCredentials> credentialsFor(
            RecoveryContext context, GroupView group) {
        BackupView backups = context.view().backups();
        Optional<BucketAccess> target =
                context.policy()
                        .backup()
                        .filter(rule -> backups.obstacleTo(rule).isEmpty())
                        .flatMap(
                                rule -> backups.accessTo(rule.location(), group.name().toString()));
        Optional<BucketAccess> source =
                group.grant()
                        .flatMap(grant ->
                                RollbackDecider.specFor(
                                        context.view(), group, grant, grant.primary()))
                        .flatMap(Rollback::source)
                        .flatMap(from -> backups.accessTo(from.location(), from.group()));
        return Optional.of(new BackupCredentials(target, source))
                .filter(_ -> target.isPresent() || source.isPresent());
    }

    /** Returns the effects that give the primary its credentials, and take them from the others. */
    public static List<ReplicationEffect> credentialChanges(
            RecoveryContext context, GroupView group) {
        List<ReplicationEffect> effects = new ArrayList<>();
        Optional<BackupCredentials> credentials = credentialsFor(context, group);
        group.volumeGroups()
                .forEach((member, current) -> {
                    Optional<BackupCredentials> wanted =
                            credentials.filter(_ ->
                                    group.grant().map(Grant::primary).equals(Optional.of(member)));
                    if (wanted.map(
                                    found ->
                                            !found.digest()
                                                    .equals(
                                                            current.status()
                                                                    .backup()
                                                                    .credentials()))
                            .orElse(
                                    current.spec().backup().isPresent()
                                            || !current.status()
                                                    .backup()
                                                    .credentials()
                                                    .isEmpty())) {
                        effects.add(
                                new ReplicationEffect.WriteCredentials(
                                        member, group.name(), wanted));
                    }
                });
        return effects;
    }

    /** Returns the reason why a group's backups fail, or are older than two intervals. */
    public static Optional<BackupProblem> problemOf(RecoveryContext context, GroupView group) {
        BackupStatus report = reportOf(group);
        return context.policy()
                .backup()
                .flatMap(rule ->
                        context.view()
                                .backups()
                                .obstacleTo(rule)
                                .or(() -> report.damage().map(BackupStatus.Damage::toProblem))
                                .or(report::problem)
                                .or(() -> lateness(context, rule, report)));
    }

    private static Optional<BackupProblem> lateness(
            RecoveryContext context, BackupRule rule, BackupStatus report) {
        ProtectedApplication.Status status = context.application().status();
        Instant limit =
                context.now()
                        .wall()
                        .minus(rule.schedule().intervalDuration().multipliedBy(2))
                        .minus(context.policy().rpoDuration())
                        .minus(UPLOAD_TIME);
        Optional<Instant> last = report.last().or(status::lastBackup);
        // Before the first backup, the condition remembers how long it has been missing.
        boolean isLate =
                last.map(limit::isAfter)
                        .orElseGet(() ->
                                Condition.find(
                                                status.conditions(),
                                                ProtectedApplication.Status.BACKED_UP)
                                        .filter(condition ->
                                                condition
                                                                .reason()
                                                                .equals(
                                                                        BackupProblem.Reason
                                                                                .BackupLate.name())
                                                        || condition
                                                                .lastTransitionTime()
                                                                .isBefore(limit))
                                        .isPresent());
        return Optional.of(
                        new BackupProblem(
                                BackupProblem.Reason.BackupLate,
                                "%s, and the interval is %s; a large upload or a verification may still be running"
                                        .formatted(
                                                last.map(time -> "the newest backup is of " + time)
                                                        .orElse("there is no backup yet"),
                                                rule.interval())))
                .filter(_ -> isLate);
    }

    /** Returns the report of a primary that has confirmed its epoch. */
    public static BackupStatus reportOf(GroupView group) {
        return group.grant()
                .flatMap(grant -> group.confirmedOn(grant.primary()))
                .map(primary -> primary.status().backup())
                .orElse(BackupStatus.NONE);
    }
}
