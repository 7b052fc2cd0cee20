package dev.portolan.replication.operation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.ExternalStorage;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.planner.ReplicationPlanner;
import dev.portolan.replication.recovery.GenerationLineage;
import dev.portolan.replication.recovery.GroupDecision;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Checks the preconditions of a pending RecoveryOperation, and chooses its target. Pure. */
final class OperationAdmission {
    private final ReplicationPlanner planner;

    OperationAdmission(ReplicationPlanner planner) {
        this.planner = planner;
    }

    private record Rejection(String reason, String message) {
        RecoveryOperation.Status toStatus(Instant now) {
            return RecoveryOperation.Status.PENDING.failed(reason, message, now);
        }
    }

    /**
     * Returns the operation's first status: Running, Failed with the reason, or Pending while the
     * target's copies are being checked.
     */
    RecoveryOperation.Status admit(
            RecoveryContext context, RecoveryOperation.Spec spec, List<GroupDecision> decisions) {
        ApplicationView view = context.view();
        Instant now = context.now().wall();
        Optional<Rejection> rejection = checkApplication(view, spec);
        if (rejection.isPresent()) {
            return rejection.get().toStatus(now);
        }
        if (spec.type() == RecoveryOperation.Type.Restore) {
            return RestoreProgress.start(context, spec, decisions);
        }
        Optional<ClusterName> target =
                spec.target()
                        .or(() -> view.application().defaultTarget(spec.type(), view::isReady));
        if (target.isEmpty()) {
            String problem = ProtectedApplication.noDefaultTarget(spec.type());
            return new Rejection("NoTarget", problem + "; set spec.target").toStatus(now);
        }
        if (view.awaitsCopyCheck(target.get())
                && (hasReadyPrimary(view) || spec.restore().isPresent())) {
            return RecoveryOperation.Status.PENDING;
        }
        return checkTarget(context, spec, target.get(), decisions)
                .map(found -> found.toStatus(now))
                .orElseGet(() ->
                        spec.restore()
                                .map(choice ->
                                        RestoreProgress.choose(view, choice, target.get(), now))
                                .orElseGet(() ->
                                        RecoveryOperation.Status.started(
                                                target.get(), view.grantedEpochs(), now)));
    }

    private static Optional<Rejection> checkApplication(
            ApplicationView view, RecoveryOperation.Spec spec) {
        ProtectedApplication.Status status = view.application().status();
        if (view.grantedEpochs().size() < view.groups().size()) {
            return reject("NotProtected", "the application has no primary yet: " + status.reason());
        }

        if (spec.expectedEpoch().filter(expected -> !expected.equals(status.epoch())).isPresent()) {
            return reject(
                    "StaleEpoch",
                    "expectedEpoch is %s, but the application is in epoch %s; check `portolan dr status` before you try again"
                            .formatted(spec.expectedEpoch().get(), status.epoch()));
        }
        Optional<String> refusal = ExternalStorage.refusal(view.application(), spec.type());
        if (refusal.isPresent()) {
            return reject("UnsupportedEngine", refusal.get());
        }
        if (spec.type() == RecoveryOperation.Type.Failover && !spec.acceptDataLoss()) {
            return reject(
                    "DataLossNotAccepted",
                    "a failover loses the writes since the last snapshot; set acceptDataLoss, or"
                            + " use Relocate if the primary is running");
        }
        return Optional.empty();
    }

    private Optional<Rejection> checkTarget(
            RecoveryContext context,
            RecoveryOperation.Spec spec,
            ClusterName target,
            List<GroupDecision> decisions) {
        ApplicationView view = context.view();
        if (!view.isReady(target)) {
            return reject(
                    "TargetNotReady",
                    target
                            + (view.members().containsKey(target)
                                    ? " is not ready"
                                    : " is not a member cluster"));
        }
        if (spec.attestStopped().equals(Optional.of(target)) && !view.replacesPrimary(target)) {
            return reject(
                    "InvalidTarget", target + " cannot be both the target and attested as stopped");
        }
        Optional<String> veto = view.vetoOfMoveTo(target);
        if (veto.isPresent()) {
            return reject("InvalidTarget", veto.get());
        }
        if (spec.restore().isPresent()) {
            // A backup needs no copy on the target, and cannot be moved on from there before it has
            // started.
            return Optional.of(target + " has no volume agent; join it with --volumes")
                    .filter(_ -> view.lacksVolumeApi(target))
                    .or(() -> view.reasonNotToRunOn(target))
                    .map(problem -> new Rejection("InvalidTarget", problem));
        }
        for (GroupView group : view.groups()) {
            Grant grant = group.grant().orElseThrow();
            if (!grant.primary().equals(target)) {
                Optional<Rejection> rejection =
                        spec.type() == RecoveryOperation.Type.Failover
                                ? checkReplica(group, grant, target)
                                : checkPlannedMove(context, group, target, decisions);
                if (rejection.isPresent()) {
                    return rejection;
                }
            }
        }
        // If the primary is lost, a failover stops nothing, and the pods start as soon as they can.
        return view.reasonNotToRunOn(target)
                .filter(_ -> !view.isGrantedTo(target) && hasReadyPrimary(view))
                .map(problem -> new Rejection("InvalidTarget", notMoved(problem)));
    }

    private static boolean hasReadyPrimary(ApplicationView view) {
        return view.application().status().primary().filter(view::isReady).isPresent();
    }

    private static Optional<Rejection> checkReplica(
            GroupView group, Grant grant, ClusterName target) {
        VolumeGroup replica = group.volumeGroups().get(target);
        // One slow response must not fail a failover. The running operation has its own deadline.
        boolean isUnknown = !group.reachable().contains(target);
        return isUnknown || (replica != null && GenerationLineage.contains(grant, replica.status()))
                ? Optional.empty()
                : reject(
                        "NoReplica",
                        target
                                + " reports no complete generation of group "
                                + group.name().group()
                                + "; choose a replica from `portolan dr status`");
    }

    private Optional<Rejection> checkPlannedMove(
            RecoveryContext context,
            GroupView group,
            ClusterName target,
            List<GroupDecision> decisions) {
        ApplicationView view = context.view();
        ClusterName primary = group.grant().orElseThrow().primary();
        ProtectedApplication.Status status = view.application().status();
        if (!view.isReady(primary)) {
            return reject("PrimaryNotReady", primaryNotReady(primary));
        }
        if (status.recovery().filter(move -> move.to().equals(target)).isPresent()) {
            return Optional.empty(); // The operation follows a move that is already under way.
        }
        if (!decisions.stream().allMatch(RecoveryRecorder::isSettled)) {
            return reject(
                    "Busy",
                    "the primary is not writable, so it cannot hand over: " + status.reason());
        }
        for (ClusterName member : List.of(primary, target)) {
            Optional<Obstacle> obstacle = group.obstacleOn(member);
            if (obstacle.isPresent()) {
                return reject(
                        obstacle.get().reason().name(),
                        "on "
                                + member
                                + ", "
                                + obstacle.get().message()
                                + "; the application keeps running on "
                                + primary);
            }
        }
        if (view.lacksVolumeApi(target)) {
            return reject("InvalidTarget", target + " has no volume agent; join it with --volumes");
        }
        // The target counts as a new replica, so that it must be able to run the workload now.
        var input =
                new ReplicationPlanner.Input(
                        context.policy(),
                        primary,
                        List.of(),
                        Optional.empty(),
                        view.members(),
                        group.claims(),
                        view.verdicts());
        return Optional.ofNullable(view.members().get(target))
                .flatMap(member -> planner.rejectionReason(input, member, context.now().wall()))
                .map(problem -> new Rejection("InvalidTarget", target + " " + problem));
    }

    static String notMoved(String problem) {
        return problem + "; the application was not moved";
    }

    static String primaryNotReady(ClusterName primary) {
        return "the primary " + primary + " is not ready, so it cannot hand over; use a failover";
    }

    private static Optional<Rejection> reject(String reason, String message) {
        return Optional.of(new Rejection(reason, message));
    }
}
