package dev.portolan.replication.operation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.BackupProblem;
import dev.portolan.model.volume.BackupStatus;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.recovery.BackupTasks;
import dev.portolan.replication.recovery.GroupDecision;
import dev.portolan.replication.recovery.ProtectionPhase;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.recovery.RollbackDecider;
import dev.portolan.replication.recovery.TrialRequest;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;
import dev.portolan.replication.view.BackupView;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Starts and follows a RecoveryOperation of type Restore. {@link RollbackDecider} decides its
 * steps. Pure.
 */
final class RestoreProgress {
    private RestoreProgress() {}

    /** Chooses the restore points, and returns the operation's first status. */
    static RecoveryOperation.Status start(
            RecoveryContext context, RecoveryOperation.Spec spec, List<GroupDecision> decisions) {
        ApplicationView view = context.view();
        Instant now = context.now().wall();
        RecoveryOperation.Status pending = RecoveryOperation.Status.PENDING;
        if (!spec.acceptDataLoss()) {
            return pending.failed(
                    "DataLossNotAccepted",
                    "a restore loses the writes since the restore point; set acceptDataLoss",
                    now);
        }
        Optional<ClusterName> primary =
                RecoveryRecorder.commonPrimary(decisions)
                        .filter(view::isReady)
                        .filter(_ ->
                                decisions.stream()
                                        .allMatch(decision ->
                                                RecoveryRecorder.isSettled(decision)
                                                        || decision.phase()
                                                                == ProtectionPhase.VolumeLost));
        if (primary.isEmpty()) {
            return pending.failed(
                    "Busy",
                    "a restore needs a writable primary: " + view.application().status().reason(),
                    now);
        }
        Optional<Obstacle> obstacle =
                view.obstacleOn(primary.get()).filter(found -> !found.meansVolumeLost());
        if (obstacle.isPresent()) {
            return pending.failed(
                    obstacle.get().reason().name(),
                    "on "
                            + primary.get()
                            + ", "
                            + obstacle.get().message()
                            + "; a restore could not save the current content first",
                    now);
        }
        if (spec.target().isPresent() && !spec.target().equals(primary)) {
            return pending.failed(
                    "InvalidTarget",
                    "a restore stays on the primary " + primary.get() + "; remove spec.target",
                    now);
        }
        return choose(view, spec.restore().orElseThrow(), primary.get(), now);
    }

    /** Returns the first status of an operation that restores the chosen points on a member. */
    static RecoveryOperation.Status choose(
            ApplicationView view, RestorePoint.Choice choice, ClusterName target, Instant now) {
        Map<String, RestorePoint> points;
        try {
            points = choice.resolve(view.restorePoints(choice, target));
        } catch (IllegalArgumentException e) {
            return RecoveryOperation.Status.PENDING.failed(
                    "NoRestorePoint", String.valueOf(e.getMessage()), now);
        }
        return unusableLocation(view, points)
                .map(problem ->
                        RecoveryOperation.Status.PENDING.failed(
                                problem.reason().name(), problem.message(), now))
                .orElseGet(() ->
                        RecoveryOperation.Status.restoring(
                                target, view.grantedEpochs(), points, now));
    }

    private static Optional<BackupProblem> unusableLocation(
            ApplicationView view, Map<String, RestorePoint> points) {
        return points.values().stream()
                .flatMap(point -> point.source().stream())
                .flatMap(source ->
                        view.backups().locations().get(source.location())
                                        instanceof BackupView.Unusable(BackupProblem problem)
                                ? Stream.of(problem)
                                : Stream.empty())
                .findFirst();
    }

    static RecoveryOperation.Status follow(
            RecoveryContext context,
            RecoveryOperation.Status status,
            ProtectedApplication.Status application,
            List<GroupDecision> decisions) {
        ApplicationView view = context.view();
        Instant now = context.now().wall();
        if (RollbackDecider.isOvertaken(view, status)) {
            return status.failed(
                    "Aborted",
                    "the restore was interrupted, and may be undone; check the data before you run"
                            + " it again: "
                            + GroupDecision.grantReasons(decisions),
                    now);
        }
        if (view.grants()
                .anyMatch(grant ->
                        RollbackDecider.pendingPoint(view, grant, RecoveryOperation.Type.Failover)
                                .isPresent())) {
            return OperationDecider.awaitGrant(status, application, now);
        }
        Optional<BackupProblem> damage =
                view.groups().stream()
                        .flatMap(group -> damageOf(group, status).stream())
                        .findFirst();
        if (damage.isPresent()) {
            return status.failed(
                    damage.get().reason().name(),
                    damage.get().message()
                            + "; the volumes of its group were not restored; choose an earlier"
                            + " backup",
                    now);
        }
        List<GroupView> pending =
                view.groups().stream()
                        .filter(group ->
                                RollbackDecider.pendingPoint(view, group.grant().orElseThrow())
                                        .isPresent())
                        .toList();
        if (!pending.isEmpty()) {
            return followPreparation(view, status, application, pending, now);
        }
        return followGranted(context, status, application, decisions);
    }

    /** Follows the steps after every group has its grant. */
    private static RecoveryOperation.Status followGranted(
            RecoveryContext context,
            RecoveryOperation.Status status,
            ProtectedApplication.Status application,
            List<GroupDecision> decisions) {
        ApplicationView view = context.view();
        Instant now = context.now().wall();
        Optional<Recovery> recovery =
                application
                        .lastRecovery()
                        .filter(_ -> RecoveryRecorder.settledPrimary(decisions).isPresent());
        if (recovery.isEmpty()) {
            return view.obstacleOn(status.target().orElseThrow())
                    .filter(obstacle -> obstacle.reason() == Obstacle.Reason.RestoreFailed)
                    .map(obstacle ->
                            status.running(
                                    obstacle.reason().name(),
                                    obstacle.message()
                                            + "; the agent keeps trying; to give up, fail over to a"
                                            + " replica",
                                    now))
                    .orElseGet(() -> status.running("Restoring", application.reason(), now));
        }
        if (context.policy().replicas() == 0
                || view.groups().stream().allMatch(RestoreProgress::isReplicated)) {
            return status.succeeded(recovery.get().describe(), recovery, now);
        }
        Instant writable =
                recovery.get().startTime().plusSeconds(recovery.get().durationSeconds().orElse(0L));
        return now.isBefore(writable.plus(context.policy().rpoDuration()))
                ? status.running(
                        "Replicating",
                        "the application is starting; waiting until a replica holds the restored"
                                + " volumes",
                        now)
                : status.succeeded(
                        recovery.get().describe()
                                + "; no replica holds the restored volumes yet, so a failover would"
                                + " undo the restore",
                        recovery,
                        now);
    }

    private static RecoveryOperation.Status followPreparation(
            ApplicationView view,
            RecoveryOperation.Status status,
            ProtectedApplication.Status application,
            List<GroupView> pending,
            Instant now) {
        ClusterName primary = status.target().orElseThrow();
        if (!view.isReady(primary)) {
            return status.failed(
                    "PrimaryNotReady", OperationAdmission.primaryNotReady(primary), now);
        }
        Optional<BackupProblem> unusable = unusableLocation(view, status.restorePoints());
        if (unusable.isPresent()) {
            return status.failed(
                    unusable.get().reason().name(),
                    unusable.get().message() + "; nothing was restored",
                    now);
        }
        String problem = "";
        for (GroupView group : pending) {
            VolumeGroup volumeGroup = group.volumeGroups().get(primary);
            RestorePoint chosen =
                    RollbackDecider.pendingPoint(view, group.grant().orElseThrow()).orElseThrow();
            Optional<String> failure =
                    TrialRequest.answer(view, group, primary)
                            .map(VolumeGroup.TrialResult::failure)
                            .filter(text -> !text.isEmpty());
            if (failure.isPresent()) {
                return status.failed(
                        Obstacle.Reason.TrialFailed.name(),
                        "on " + primary + ", " + failure.get() + "; nothing was restored",
                        now);
            }
            if (volumeGroup != null && !isAvailable(view, group, chosen)) {
                return replaceLostPoint(view, status, group.name().group(), chosen, now);
            }
            if (volumeGroup != null && !volumeGroup.status().message().isEmpty()) {
                problem = "; " + volumeGroup.status().message();
            }
        }
        return application.recovery().isPresent()
                ? status.running("Stopping", application.reason() + problem, now)
                : status.running(
                        "Verifying",
                        primary
                                + " is fetching and checking the restore point; the application"
                                + " keeps running"
                                + problem,
                        now);
    }

    /** Goes on with the point's substitute while the application runs, and fails without one. */
    private static RecoveryOperation.Status replaceLostPoint(
            ApplicationView view,
            RecoveryOperation.Status status,
            String group,
            RestorePoint lost,
            Instant now) {
        String cause =
                "generation %s of group %s is damaged, has other claims than the workload, or was deleted by retention"
                        .formatted(lost.generation(), group);
        Optional<RestorePoint> substitute =
                view.runningOperation()
                        .flatMap(operation -> operation.spec().restore())
                        .filter(_ -> view.application().status().recovery().isEmpty())
                        .flatMap(choice ->
                                choice.substituteFor(
                                        lost, view.restorePoints().getOrDefault(group, List.of())));
        if (substitute.isEmpty()) {
            return status.failed("RestorePointLost", cause + "; choose another restore point", now);
        }
        Map<String, RestorePoint> points = new TreeMap<>(status.restorePoints());
        points.put(group, substitute.get());
        return status.withRestorePoints(points)
                .running(
                        "RestorePointReplaced",
                        "%s; restoring generation %s of %s instead"
                                .formatted(
                                        cause,
                                        substitute.get().generation(),
                                        substitute.get().time()),
                        now);
    }

    /**
     * Returns the primary's report that the chosen backup is damaged. It keeps trying after any
     * other failure.
     */
    private static Optional<BackupProblem> damageOf(
            GroupView group, RecoveryOperation.Status status) {
        Optional<String> name =
                Optional.ofNullable(status.restorePoints().get(group.name().group()))
                        .flatMap(RestorePoint::source)
                        .map(RestorePoint.Source::copy);
        return BackupTasks.reportOf(group)
                .download()
                .filter(answer -> name.equals(Optional.of(answer.token())))
                .flatMap(BackupStatus.Answer::problem)
                .filter(problem -> problem.reason() == BackupProblem.Reason.BackupDamaged);
    }

    /** Returns true if the primary has the point, or its source still offers it. */
    private static boolean isAvailable(ApplicationView view, GroupView group, RestorePoint point) {
        return group.primaryStatus().orElseThrow().retained().points().contains(point)
                || point.source()
                        .filter(source ->
                                view.isReady(source.member())
                                        && isOffered(view, group, source, point.generation()))
                        .isPresent();
    }

    private static boolean isOffered(
            ApplicationView view,
            GroupView group,
            RestorePoint.Source source,
            Generation generation) {
        if (source.isBackup()) {
            return true; // The download tells.
        }
        VolumeGroup replica = group.volumeGroups().get(source.member());
        return source.copy().isEmpty()
                ? (replica == null || replica.status().retained().holds(generation))
                : view.retained().stream().anyMatch(copy -> copy.name().equals(source.copy()));
    }

    private static boolean isReplicated(GroupView group) {
        Grant grant = group.grant().orElseThrow();
        return group.volumeGroups().entrySet().stream()
                .anyMatch(copy ->
                        !copy.getKey().equals(grant.primary())
                                && copy.getValue()
                                        .status()
                                        .generationEpoch()
                                        .equals(grant.epoch()));
    }
}
