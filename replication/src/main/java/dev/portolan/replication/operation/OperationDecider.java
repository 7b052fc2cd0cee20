package dev.portolan.replication.operation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.planner.ReplicationPlanner;
import dev.portolan.replication.recovery.GroupDecision;
import dev.portolan.replication.recovery.ProtectionPhase;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.recovery.RequestedMove;
import dev.portolan.replication.view.ApplicationView;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the status of an application's unfinished RecoveryOperations. At most one runs at a time.
 * The recovery deciders act only on an operation that is stored as Running, and all progress is
 * derived from the grants, so a new leader continues where the previous one stopped. Pure.
 */
public final class OperationDecider {
    /**
     * The time within which a failover must get its grant. Without a limit, a blocked failover
     * could start hours later, and lose more than its author accepted.
     */
    static final Duration FAILOVER_START_TIMEOUT = Duration.ofSeconds(20);

    private final OperationAdmission admission;

    public OperationDecider(ReplicationOptions options) {
        admission = new OperationAdmission(new ReplicationPlanner(options));
    }

    /**
     * Returns the changed statuses, in the order in which they must be written.
     *
     * @param status the application's status after this reconciliation
     * @param decisions this reconciliation's decision for each volume group
     */
    public List<OperationUpdate> decide(
            RecoveryContext context,
            ProtectedApplication.Status status,
            List<GroupDecision> decisions) {
        if (!RecoveryRecorder.raises(decisions).isEmpty()) {
            return List.of(); // The grants in the view are about to be out of date.
        }
        Instant now = context.now().wall();
        List<OperationUpdate> updates = new ArrayList<>();
        Optional<RecoveryOperation> running = context.view().runningOperation();
        if (running.isPresent()) {
            RecoveryOperation.Status next = follow(context, running.get(), status, decisions);
            if (next.hasEnded()) {
                return List.of(new OperationUpdate(running.get(), next));
            }
            if (!next.equals(running.get().status())) {
                updates.add(new OperationUpdate(running.get(), next));
            }
        }
        // One pending operation per reconciliation, so that each sees the outcome of the last.
        Optional<RecoveryOperation> pending =
                context.view().operations().stream()
                        .filter(operation ->
                                operation.status().phase() == RecoveryOperation.Phase.Pending)
                        .findFirst();
        if (pending.isEmpty()) {
            return List.copyOf(updates);
        }
        RecoveryOperation.Status admitted =
                running.filter(other -> !supersedes(pending.get(), other, context.view()))
                        .map(other ->
                                RecoveryOperation.Status.PENDING.failed(
                                        "Conflict",
                                        "the operation "
                                                + other.name()
                                                + " is still running; wait for it, or delete it to"
                                                + " cancel it",
                                        now))
                        .orElseGet(() -> admission.admit(context, pending.get().spec(), decisions));
        if (admitted.phase() == RecoveryOperation.Phase.Pending) {
            return List.copyOf(updates);
        }
        if (running.isPresent() && !admitted.hasEnded()) {
            updates.clear();
            updates.add(
                    new OperationUpdate(
                            running.get(),
                            running.get()
                                    .status()
                                    .failed(
                                            "Superseded",
                                            "the failover " + pending.get().name() + " took over",
                                            now)));
        }
        updates.add(new OperationUpdate(pending.get(), admitted));
        return List.copyOf(updates);
    }

    /** Returns the updates that fail operations whose application cannot be reconciled. */
    public static List<OperationUpdate> failAll(
            List<RecoveryOperation> operations, String reason, String message, Instant now) {
        return operations.stream()
                .map(operation ->
                        new OperationUpdate(
                                operation, operation.status().failed(reason, message, now)))
                .toList();
    }

    /**
     * A failover waits neither for a planned move nor for a failover whose target cannot run the
     * workload. Nor does an attestation wait for the failover that it unblocks.
     */
    private static boolean supersedes(
            RecoveryOperation pending, RecoveryOperation running, ApplicationView view) {
        return pending.isFailover()
                && (!running.isFailover()
                        || pending.spec().attestStopped().isPresent()
                        || running.spec().restore().isPresent()
                        || running.status().target().flatMap(view::reasonNotToRunOn).isPresent());
    }

    private static RecoveryOperation.Status follow(
            RecoveryContext context,
            RecoveryOperation operation,
            ProtectedApplication.Status application,
            List<GroupDecision> decisions) {
        ApplicationView view = context.view();
        Instant now = context.now().wall();
        RecoveryOperation.Status status = operation.status();
        if (view.groups().stream().anyMatch(group -> hasLostNewVolume(group, status))) {
            // A running operation would keep every restore from filling the volume.
            return status.failed("Aborted", application.reason(), now);
        }
        if (operation.spec().restore().isPresent()) {
            return RestoreProgress.follow(context, status, application, decisions);
        }
        ClusterName target = status.target().orElseThrow();
        if (RecoveryRecorder.settledPrimary(decisions).equals(Optional.of(target))) {
            Optional<Recovery> recovery =
                    application.lastRecovery().filter(last -> isResultOf(operation, last));
            return status.succeeded(
                    recovery.map(Recovery::describe).orElse(target + " is the primary"),
                    recovery,
                    now);
        }
        Optional<String> veto = view.vetoOfMoveTo(target);
        if (veto.isPresent()) {
            return status.failed("InvalidTarget", OperationAdmission.notMoved(veto.get()), now);
        }
        if (RequestedMove.of(view).isEmpty()) {
            return status.failed(
                    "Aborted",
                    "the primary did not move to "
                            + target
                            + ": "
                            + GroupDecision.grantReasons(decisions),
                    now);
        }
        if (!view.isReady(target)) {
            return status.failed("TargetNotReady", target + " is no longer ready", now);
        }
        if (view.isGrantedTo(target)) {
            return status.running("Promoting", application.reason(), now);
        }
        if (!operation.isFailover()) {
            return followPlannedMove(view, status, application, now);
        }
        return awaitGrant(status, application, now);
    }

    /** Returns true if the primary has lost a volume after the operation has promoted it. */
    private static boolean hasLostNewVolume(
            ApplicationView.GroupView group, RecoveryOperation.Status status) {
        Epoch start = status.startEpochs().getOrDefault(group.name().group(), Epoch.NONE);
        return group.primaryStatus()
                .filter(primary -> primary.host().writer().compareTo(start) > 0)
                .flatMap(VolumeGroupStatus::obstacle)
                .filter(Obstacle::meansVolumeLost)
                .isPresent();
    }

    /** Returns the status of a failover that has no grant yet. */
    static RecoveryOperation.Status awaitGrant(
            RecoveryOperation.Status status, ProtectedApplication.Status application, Instant now) {
        boolean overdue =
                status.startTime().orElseThrow().plus(FAILOVER_START_TIMEOUT).isBefore(now);
        String reason =
                application.phase().equals(ProtectionPhase.FencingUnverified.name())
                        ? application.phase()
                        : "Blocked";
        return overdue
                ? status.failed(reason, application.reason(), now)
                : status.running(reason, application.reason(), now);
    }

    private static RecoveryOperation.Status followPlannedMove(
            ApplicationView view,
            RecoveryOperation.Status status,
            ProtectedApplication.Status application,
            Instant now) {
        Optional<ClusterName> lost =
                application.primary().filter(primary -> !view.isReady(primary));
        if (lost.isPresent()) {
            return status.failed(
                    "PrimaryNotReady", OperationAdmission.primaryNotReady(lost.get()), now);
        }
        if (application.recovery().isPresent()) {
            return status.running("HandingOver", application.reason(), now);
        }
        ClusterName target = status.target().orElseThrow();
        for (ClusterName member :
                Stream.concat(application.primary().stream(), Stream.of(target)).toList()) {
            Optional<Obstacle> obstacle = view.obstacleOn(member);
            if (obstacle.isPresent()) {
                return status.failed(
                        obstacle.get().reason().name(),
                        OperationAdmission.notMoved(
                                "on " + member + ", " + obstacle.get().message()),
                        now);
            }
        }
        Optional<String> refusal = view.reasonNotToRunOn(target);
        if (refusal.isPresent()) {
            return status.failed("InvalidTarget", OperationAdmission.notMoved(refusal.get()), now);
        }
        return status.running(
                "Seeding",
                "waiting until "
                        + target
                        + " holds a copy that meets the RPO, and has run a trial restore; the"
                        + " application keeps running",
                now);
    }

    /** Returns false for a recovery that was already complete when the operation started. */
    private static boolean isResultOf(RecoveryOperation operation, Recovery recovery) {
        Instant end = recovery.startTime().plusSeconds(recovery.durationSeconds().orElse(0L));
        return !end.isBefore(operation.status().startTime().orElseThrow());
    }
}
