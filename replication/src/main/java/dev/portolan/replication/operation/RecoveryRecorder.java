package dev.portolan.replication.operation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.recovery.GroupDecision;
import dev.portolan.replication.recovery.MoveReversal;
import dev.portolan.replication.recovery.ProtectionPhase;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.recovery.ReplicationEffect;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;
import dev.portolan.replication.recovery.RequestedMove;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Maintains the record of an application's moves in its status: {@code recovery} while the primary
 * moves, {@code lastRecovery} afterwards, and {@code failbackSuspended}. Pure.
 *
 * <p>A failover's {@code lostAfter} must be stored before its grant is committed, because the new
 * primary soon reports newer snapshots. {@code lostUntil} is the time at which the controller first
 * finds the old primary fenced. A leader change can only make that later, so the bound holds.
 */
public final class RecoveryRecorder {
    private RecoveryRecorder() {}

    /** Returns {@code status} with the recovery fields that follow from this reconciliation. */
    public static ProtectedApplication.Status record(
            RecoveryContext context,
            ProtectedApplication.Status status,
            List<GroupDecision> decisions) {
        ProtectedApplication.Status before = context.view().application().status();
        Optional<ClusterName> suspended = failbackSuspended(context.view());
        Optional<Recovery> recovery = before.recovery();
        Optional<ClusterName> settled = settledPrimary(decisions);
        if (settled.isPresent()) {
            boolean newEpoch = !status.epoch().equals(before.epoch());
            Instant now = context.now().wall();
            Optional<Recovery> completed =
                    recovery.filter(move -> newEpoch || RestoreRecord.wasGranted(move, decisions))
                            .flatMap(move -> RestoreRecord.completed(move, decisions, now))
                            .or(() ->
                                    before.recovery()
                                            .filter(move ->
                                                    !move.from().equals(settled.get())
                                                            || (move.type()
                                                                            == RecoveryOperation
                                                                                    .Type.Failover
                                                                    && newEpoch))
                                            .map(move ->
                                                    withGrants(move, decisions).completedAt(now)));
            return status.withRecoveries(
                    Optional.empty(),
                    completed
                            .or(before::lastRecovery)
                            .map(move -> withOutageEnd(move, status, now)),
                    suspended);
        }
        List<ReplicationEffect.RaiseEpoch> raises = raises(decisions);
        for (ReplicationEffect.RaiseEpoch raise : raises) {
            recovery = withRaise(context, recovery, raise);
        }
        if (recovery.isEmpty() && decisions.stream().anyMatch(RecoveryRecorder::isPlannedMove)) {
            recovery = startPlannedMove(context).or(() -> RestoreRecord.started(context));
        }
        if (raises.isEmpty()) {
            recovery =
                    recovery.map(move ->
                                    isFenced(move, decisions)
                                            ? move.fencedAt(context.now().wall())
                                            : move)
                            .map(move ->
                                    lastConfirmedSnapshot(context.view(), move)
                                            .map(move::pausedAfter)
                                            .orElse(move));
        }
        recovery = recovery.map(move -> move.withOutageStart(outageStart(context, move, raises)));
        return status.withRecoveries(recovery, before.lastRecovery(), suspended);
    }

    /** A failover that interrupts a move may show that the outage began before that. */
    private static Optional<Instant> outageStart(
            RecoveryContext context, Recovery move, List<ReplicationEffect.RaiseEpoch> raises) {
        Optional<Instant> known =
                context.view().application().status().recovery().flatMap(Recovery::outageStart);
        if (known.isPresent()
                && raises.stream()
                        .noneMatch(raise -> raise.cause() instanceof GrantCause.Failover)) {
            return known;
        }
        Stream<Instant> lastRuns =
                context.view().groups().stream()
                        .filter(group -> group.grant().isPresent())
                        .map(group -> lastKnownToRun(context, group).orElse(move.startTime()));
        return Stream.concat(known.stream(), lastRuns).min(Comparator.naturalOrder());
    }

    /** Ends an open outage. That of a workload that is scaled to zero has no length. */
    private static Recovery withOutageEnd(
            Recovery move, ProtectedApplication.Status status, Instant now) {
        if (move.outageSeconds().isPresent()) {
            return move;
        }
        if (status.hasReason(ProtectedApplication.Status.SCALED_TO_ZERO)) {
            return move.withOutageStart(Optional.empty());
        }
        return status.isTrue(ProtectedApplication.Status.AVAILABLE) ? move.availableAt(now) : move;
    }

    /**
     * Returns the events for a recovery that was completed between two statuses, and for the end of
     * its outage.
     */
    public static List<ReplicationEffect> events(
            ProtectedApplication.Status before, ProtectedApplication.Status after) {
        if (after.lastRecovery().isEmpty() || after.lastRecovery().equals(before.lastRecovery())) {
            return List.of();
        }
        Recovery move = after.lastRecovery().get();
        List<ReplicationEffect> events = new ArrayList<>();
        if (before.lastRecovery()
                .map(last ->
                        last.withOutageStart(move.outageStart())
                                .withOutageSeconds(move.outageSeconds()))
                .filter(move::equals)
                .isEmpty()) {
            Severity severity = move.lostAfter().isPresent() ? Severity.Warning : Severity.Normal;
            events.add(new RecordEvent(severity, "Recovered", move.describe()));
        }
        move.describeOutage()
                .ifPresent(text -> events.add(RecordEvent.normal("OutageEnded", text)));
        return List.copyOf(events);
    }

    /**
     * Returns the preferred member while automatic failback to it is suspended. An operation that
     * moves the primary elsewhere suspends it, as does a failback that had to turn back, until the
     * primary is back or the preference changes.
     */
    private static Optional<ClusterName> failbackSuspended(ApplicationView view) {
        ProtectedApplication application = view.application();
        boolean movedByOperation =
                view.runningOperation()
                        .filter(operation -> operation.spec().restore().isEmpty())
                        .flatMap(operation -> operation.status().target())
                        .filter(view::isGrantedTo)
                        .isPresent();
        return application
                .spec()
                .preferredMember()
                .filter(member ->
                        movedByOperation
                                || MoveReversal.hasLeft(view, member)
                                || application
                                        .status()
                                        .failbackSuspended()
                                        .equals(Optional.of(member)))

                // A restored grant names an earlier primary until its epoch has caught up.
                .filter(member ->
                        !view.isGrantedTo(member)
                                || view.grants()
                                        .allMatch(grant ->
                                                grant.isRestored()
                                                        && grant.epoch()
                                                                        .compareTo(
                                                                                application
                                                                                        .status()
                                                                                        .epoch())
                                                                < 0));
    }

    private static Optional<Recovery> startPlannedMove(RecoveryContext context) {
        ApplicationView view = context.view();
        return RequestedMove.of(view)
                .filter(RequestedMove::isPlanned)
                .flatMap(move ->
                        view.application()
                                .status()
                                .primary()
                                .filter(from -> !from.equals(move.target()))
                                .map(from ->
                                        Recovery.started(
                                                move.type(),
                                                from,
                                                move.target(),
                                                context.now().wall())));
    }

    private static Optional<Recovery> withRaise(
            RecoveryContext context,
            Optional<Recovery> recovery,
            ReplicationEffect.RaiseEpoch raise) {
        GrantCause cause = raise.cause();
        if (cause instanceof GrantCause.PlannedMove) {
            return recovery.or(() -> startPlannedMove(context))
                    .map(move ->
                            move.granted(raise.primary(), raise.expected().next(), raise.floor()));
        }
        Optional<RestorePoint> point = raise.cause().restorePoint();
        if (point.isPresent()) {
            return recovery.or(() -> Optional.of(RestoreRecord.started(raise.primary(), context)))
                    .map(move ->
                            move.granted(
                                            raise.primary(),
                                            raise.expected().next(),
                                            point.get().generation())
                                    .rolledBack(point.get().time()));
        }
        return cause instanceof GrantCause.Failover
                ? withFailover(context, recovery, raise)
                : recovery;
    }

    private static Optional<Recovery> withFailover(
            RecoveryContext context,
            Optional<Recovery> recovery,
            ReplicationEffect.RaiseEpoch raise) {
        ApplicationView view = context.view();
        GroupView group =
                view.groups().stream()
                        .filter(other -> other.name().equals(raise.group()))
                        .findFirst()
                        .orElseThrow();
        ClusterName from = group.grant().orElseThrow().primary();
        Instant start =
                Optional.ofNullable(view.members().get(from))
                        .flatMap(MemberCluster::lostSince)
                        .orElse(context.now().wall());
        Instant snapshotTime =
                group.statusOn(raise.primary())
                        .flatMap(copy ->
                                copy.retained().points().stream()
                                        .filter(held -> held.generation().equals(raise.floor()))
                                        .map(RestorePoint::time)
                                        .findFirst()
                                        .or(copy::cutTime))
                        .orElse(Instant.EPOCH);
        Epoch replicaEpoch =
                group.volumeGroupOn(raise.primary())
                        .map(replica -> replica.status().generationEpoch())
                        .orElse(Epoch.NONE);
        Optional<Long> rpoSeconds =
                group.lease()
                        .filter(_ -> replicaEpoch.equals(raise.expected()))
                        .flatMap(observed ->
                                observed.lease()
                                        .enforcedRpo(
                                                raise.expected(), raise.primary(), snapshotTime));
        Optional<Recovery> earlierLoss = recovery.filter(move -> move.lostAfter().isPresent());
        if (earlierLoss.isPresent()) {
            // Another group of this failover keeps the bound, and any other loss ends it.
            rpoSeconds =
                    rpoSeconds.flatMap(seconds ->
                            earlierLoss
                                    .filter(move ->
                                            move.from().equals(from)
                                                    && move.to().equals(raise.primary()))
                                    .flatMap(Recovery::enforcedRpoSeconds)
                                    .map(other -> Math.max(seconds, other)));
        }
        Recovery granted =
                recovery.map(move ->
                                RestoreRecord.interrupted(
                                        view, move, group.grant().orElseThrow(), replicaEpoch))
                        .orElseGet(() ->
                                Recovery.started(
                                        RecoveryOperation.Type.Failover,
                                        from,
                                        raise.primary(),
                                        start))
                        .granted(raise.primary(), raise.expected().next(), raise.floor());

        return Optional.of(
                context.policy().sharedStorage().isPresent()
                        ? granted.withType(RecoveryOperation.Type.Failover)
                        : granted.failedOver(snapshotTime, rpoSeconds));
    }

    /**
     * Returns the start of an outage. A member is found not ready long after it has failed, so for
     * one that does not answer, it is the later of its last heartbeat and its last snapshot.
     */
    private static Optional<Instant> lastKnownToRun(RecoveryContext context, GroupView group) {
        ClusterName primary = group.grant().orElseThrow().primary();
        ProtectedApplication.Status status = context.view().application().status();
        Optional<Instant> heartbeat =
                Optional.ofNullable(context.view().members().get(primary))
                        .flatMap(member -> member.status().heartbeat());
        Optional<Instant> lastSeen =
                context.view().isReady(primary)
                                && group.primaryStatus()
                                        .filter(VolumeGroupStatus::writable)
                                        .isPresent()
                        ? Optional.of(context.now().wall())
                        : Stream.concat(
                                        heartbeat.stream(),
                                        group.statuses().flatMap(copy -> copy.cutTime().stream()))
                                .max(Comparator.naturalOrder());
        Optional<Instant> withoutPod =
                Condition.find(status.conditions(), ProtectedApplication.Status.AVAILABLE)
                        .filter(found ->
                                found.reason().equals(ProtectedApplication.Status.NO_READY_POD))
                        .map(Condition::lastTransitionTime);
        Optional<Instant> unended =
                status.lastRecovery()
                        .filter(last -> last.outageSeconds().isEmpty())
                        .flatMap(Recovery::outageStart);
        return Stream.of(lastSeen, withoutPod, unended)
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder());
    }

    /**
     * Returns the time of the last snapshot that the new primary took from the old one, once it
     * takes no more for any group. Empty if it has lost a later one.
     */
    private static Optional<Instant> lastConfirmedSnapshot(ApplicationView view, Recovery move) {
        List<Instant> times = new ArrayList<>();
        for (GroupView group : view.groups()) {
            group.primaryStatus()
                    .filter(_ -> group.grant().orElseThrow().primary().equals(move.to()))
                    .filter(status -> holdsLastConfirmed(group.grant().orElseThrow(), status))
                    .flatMap(VolumeGroupStatus::cutTime)
                    .ifPresent(times::add);
        }
        return times.stream()
                .max(Comparator.naturalOrder())
                .filter(_ -> times.size() == view.groups().size());
    }

    private static boolean holdsLastConfirmed(Grant grant, VolumeGroupStatus primary) {
        return primary.epochSeen().equals(grant.epoch())
                && primary.generationEpoch().next().equals(grant.epoch())
                && primary.generation().compareTo(grant.floor()) >= 0
                && primary.generation().compareTo(primary.host().usedGenerations()) >= 0;
    }

    private static Recovery withGrants(Recovery move, List<GroupDecision> decisions) {
        Grant newest =
                GroupDecision.grants(decisions)
                        .max(Comparator.comparing(Grant::epoch))
                        .orElseThrow();
        return move.granted(newest.primary(), newest.epoch(), newest.floor());
    }

    /** Returns true if every group is granted to the new primary, and no other member can write. */
    private static boolean isFenced(Recovery move, List<GroupDecision> decisions) {
        return decisions.stream()
                .allMatch(decision ->
                        decision.fenced()
                                && decision.grant()
                                        .filter(grant -> grant.primary().equals(move.to()))
                                        .isPresent());
    }

    /** Returns the member on which all groups are writable, unless one of them is about to move. */
    static Optional<ClusterName> settledPrimary(List<GroupDecision> decisions) {
        return commonPrimary(decisions)
                .filter(_ -> decisions.stream().allMatch(RecoveryRecorder::isSettled));
    }

    /** Returns the member to which all groups are granted. */
    static Optional<ClusterName> commonPrimary(List<GroupDecision> decisions) {
        List<ClusterName> primaries =
                GroupDecision.grants(decisions).map(Grant::primary).distinct().toList();
        return primaries.size() == 1 ? Optional.of(primaries.getFirst()) : Optional.empty();
    }

    static boolean isSettled(GroupDecision decision) {
        return decision.writable() && !isPlannedMove(decision);
    }

    private static boolean isPlannedMove(GroupDecision decision) {
        return decision.phase() == ProtectionPhase.FailingBack
                || decision.phase() == ProtectionPhase.Relocating
                || decision.phase() == ProtectionPhase.Restoring;
    }

    static List<ReplicationEffect.RaiseEpoch> raises(List<GroupDecision> decisions) {
        return decisions.stream()
                .flatMap(decision -> decision.effects().stream())
                .filter(ReplicationEffect.RaiseEpoch.class::isInstance)
                .map(ReplicationEffect.RaiseEpoch.class::cast)
                .toList();
    }
}
