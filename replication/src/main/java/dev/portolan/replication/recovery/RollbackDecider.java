package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the steps of a Restore, which is a planned move of the primary to itself. The primary
 * verifies the chosen generations, stops the application, and takes a final snapshot. It then gets
 * a {@link GrantCause.Restore} grant. Pure.
 */
public final class RollbackDecider {
    /** The time after the request to stop for which a replica may delay the rollback. */
    private static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(30);

    private final Duration stepDownTimeout;

    RollbackDecider(ReplicationOptions options) {
        stepDownTimeout = options.stepDownTimeout();
    }

    /** Returns true if a group has had a grant other than the Restore's own since it started. */
    public static boolean isOvertaken(ApplicationView view, RecoveryOperation.Status restore) {
        return !view.groups().stream()
                .allMatch(group ->
                        group.grant().filter(grant -> belongsTo(restore, grant)).isPresent());
    }

    private static boolean belongsTo(RecoveryOperation.Status restore, Grant grant) {
        Epoch start = restore.startEpochs().get(grant.group().group());
        boolean isRollback = grant.cause().restorePoint().isPresent();
        return start != null
                && (grant.epoch().equals(start)
                        || (isRollback && grant.epoch().equals(start.next())));
    }

    /**
     * Returns the point that the running Restore has chosen for a group, until it has its grant.
     */
    public static Optional<RestorePoint> pendingPoint(ApplicationView view, Grant grant) {
        return pendingPoint(view, grant, RecoveryOperation.Type.Restore);
    }

    /** Returns the same for a running operation of a type. */
    public static Optional<RestorePoint> pendingPoint(
            ApplicationView view, Grant grant, RecoveryOperation.Type type) {
        String group = grant.group().group();
        return view.runningOperation()
                .filter(operation -> operation.spec().type() == type)
                .map(RecoveryOperation::status)
                .filter(status ->
                        grant.epoch().equals(status.startEpochs().get(group))
                                && !isOvertaken(view, status))
                .map(status -> status.restorePoints().get(group));
    }

    /** Returns the rollback field of a member's spec. */
    static Optional<Rollback> specFor(
            ApplicationView view, GroupView group, Grant grant, ClusterName member) {
        VolumeGroupStatus status = group.statusOn(member).orElse(VolumeGroupStatus.EMPTY);
        Optional<RestorePoint> granted = grant.cause().restorePoint();
        if (!member.equals(grant.primary())) {
            var source = Optional.of(new RestorePoint.Source(member, group.name().toString(), ""));
            Optional<Generation> wanted =
                    pendingPoint(view, grant)
                            .filter(point -> point.source().equals(source))
                            .map(RestorePoint::generation);
            if (wanted.isPresent()) {
                return Optional.of(
                        new Rollback(Rollback.Stage.Send, wanted.get(), Optional.empty()));
            }
            // A failover that is decided now must find its generation, whatever arrives later.
            return granted.filter(_ ->
                            !status.generationEpoch().equals(grant.epoch())
                                    || isIncompleteOn(view, grant, member))
                    .map(_ -> new Rollback(Rollback.Stage.Keep, grant.floor(), Optional.empty()));
        }
        return pendingPoint(view, grant)
                .map(point ->
                        new Rollback(Rollback.Stage.Prepare, point.generation(), point.source()))
                .or(() ->
                        granted.filter(point ->
                                        !status.host().writer().equals(grant.epoch())
                                                && !wasDownloaded(view, grant, point))
                                .map(point ->
                                        new Rollback(
                                                Rollback.Stage.Apply,
                                                point.generation(),
                                                point.source())));
    }

    /**
     * Asks the primary to step down, once it has prepared and tried the chosen generation of every
     * group.
     */
    static Optional<GroupDecision> tryBegin(GroupState state, VolumeGroupSpecs specs) {
        return pendingPoint(state)
                .filter(_ ->
                        pendingGroups(state)
                                .allMatch(group ->
                                        isPrepared(group)
                                                && TrialRequest.hasPassed(
                                                        group, group.grant().primary())))
                .map(point -> {
                    String steps =
                            state.grant().primary()
                                    + " stops the application, and rolls back to generation "
                                    + point.generation()
                                    + " of "
                                    + point.time();
                    return state.writable(ProtectionPhase.Restoring, steps)
                            .prependEffects(
                                    specs.stepDown(), RecordEvent.normal("RestoreStarted", steps));
                });
    }

    /**
     * Continues a Restore after the request to step down. Returns empty if none is running, or the
     * primary is lost.
     */
    Optional<GroupDecision> decide(GroupState observed, VolumeGroupSpecs specs) {
        Optional<RestorePoint> point = pendingPoint(observed);
        if (point.isEmpty() || observed.timers().primaryLostSince().isPresent()) {
            return Optional.empty();
        }
        Duration now = observed.context().now().uptime();
        GroupState state = observed.withTimers(observed.timers().markSteppingDown(now));
        Duration waited = now.minus(state.timers().stepDownSince().orElseThrow());
        boolean overdue = waited.compareTo(stepDownTimeout) >= 0;
        boolean stopped =
                pendingGroups(state)
                        .allMatch(group -> lastGeneration(group).isPresent() && isPrepared(group));
        if (stopped
                && (overdue
                        || waited.compareTo(REPLICA_TIMEOUT) >= 0
                        || pendingGroups(state)
                                .allMatch(RollbackDecider::hasSentFinalGeneration))) {

            return Optional.of(
                    state.raiseEpoch(
                            state.grant().primary(),
                            lastGeneration(state).orElseThrow(),
                            new GrantCause.Restore(point.get(), stopTime(state.view())),
                            reason -> RecordEvent.warning("RestoreCommitted", reason)));
        }
        if (overdue) {
            return Optional.of(
                    PlannedMoveDecider.abort(
                            state,
                            "the application did not stop within "
                                    + stepDownTimeout.toSeconds()
                                    + " s"));
        }
        return Optional.of(
                state.fenced(
                                ProtectionPhase.Restoring,
                                state.grant().primary()
                                        + (stopped
                                                ? " is sending its final generation"
                                                : " is stopping the application"))
                        .prependEffects(specs.continueStepDown()));
    }

    /**
     * Returns the time of the latest final snapshot of several groups, the same for each of their
     * grants.
     */
    private static Optional<Instant> stopTime(ApplicationView view) {
        if (view.groups().size() == 1) {
            return Optional.empty();
        }
        return view.groups().stream()
                .flatMap(group ->
                        group
                                .grant()
                                .flatMap(grant ->
                                        pendingPoint(view, grant).isPresent()
                                                ? group.primaryStatus()
                                                        .flatMap(VolumeGroupStatus::cutTime)
                                                : stopTimeOf(grant))
                                .stream())
                .max(Comparator.naturalOrder());
    }

    private static Optional<Instant> stopTimeOf(Grant grant) {
        return grant.cause().original() instanceof GrantCause.Restore restore
                ? restore.stopTime()
                : Optional.empty();
    }

    /**
     * Returns true if a grant is part of a Restore of several groups, and a replica lacks the
     * restored content of at least one.
     */
    private static boolean isIncompleteOn(ApplicationView view, Grant grant, ClusterName replica) {
        return stopTimeOf(grant)
                .filter(stopped ->
                        view.groups().stream()
                                .flatMap(group -> group.statusOn(replica).stream())
                                .flatMap(copy -> copy.cutTime().stream())
                                .anyMatch(time -> !time.isAfter(stopped)))
                .isPresent();
    }

    /**
     * Returns the snapshot before a Restore, from which a failover must start because another group
     * has only such snapshots on the replica. Empty if the newest one will do, or no earlier one is
     * left.
     */
    static Optional<RestorePoint> pointBeforeRestore(GroupState state, ClusterName replica) {
        Grant grant = state.grant();
        return state.volumeGroupOn(replica)
                .map(VolumeGroup::status)
                .filter(copy ->
                        copy.generationEpoch().equals(grant.epoch())
                                && isIncompleteOn(state.view(), grant, replica))
                .flatMap(copy ->
                        copy.retained().points().stream()
                                .filter(point -> point.generation().compareTo(grant.floor()) <= 0)
                                .findFirst());
    }

    /** Returns the final snapshot or, since a lost volume gets none, the newest one. */
    private static Optional<Generation> lastGeneration(GroupState state) {
        return state.finalGeneration()
                .or(() -> state.lostVolume().map(_ -> state.newestGeneration()));
    }

    private static Optional<RestorePoint> pendingPoint(GroupState state) {
        return pendingPoint(state.view(), state.grant());
    }

    /**
     * Returns true if a restore from a backup has completed. A new node could fetch it again, and
     * overwrite all later writes.
     */
    private static boolean wasDownloaded(ApplicationView view, Grant grant, RestorePoint point) {
        ProtectedApplication.Status status = view.application().status();
        return point.source().filter(RestorePoint.Source::isBackup).isPresent()
                && status.recovery().isEmpty()
                && status.epoch().compareTo(grant.epoch()) >= 0;
    }

    private static Stream<GroupState> pendingGroups(GroupState state) {
        return state.allGroups().filter(group -> pendingPoint(group).isPresent());
    }

    private static boolean isPrepared(GroupState state) {
        return state.primaryVolumeGroup()
                .map(primary -> primary.status().retained().prepared())
                .equals(pendingPoint(state).map(RestorePoint::generation));
    }

    /**
     * Returns true if a failover during the rollback would lose nothing, or there is no replica.
     */
    private static boolean hasSentFinalGeneration(GroupState state) {
        List<VolumeGroup.Target> targets = state.primaryVolumeGroup().orElseThrow().spec().sendTo();
        return targets.isEmpty()
                || state.lostVolume().isPresent()
                || targets.stream()
                        .anyMatch(target ->
                                PlannedMoveDecider.holdsFinalGeneration(state, target.member()));
    }
}
