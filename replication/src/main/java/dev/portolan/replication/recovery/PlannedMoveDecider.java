package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;
import dev.portolan.replication.view.ApplicationView;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the steps of a relocation or failback: the planned, lossless move of the primary role,
 * the right to write a volume group, to another member cluster.
 *
 * <p>The primary stops writing and sends a final snapshot (generation). The target is granted the
 * role, under the next fencing token (epoch), only when it holds exactly that generation of every
 * group. Otherwise the move is aborted, and the primary resumes in a new epoch. Pure.
 */
final class PlannedMoveDecider {
    private final ReplicationOptions options;

    PlannedMoveDecider(ReplicationOptions options) {
        this.options = options;
    }

    /**
     * Asks the primary to step down if a move is wanted, and the target's replicas meet the RPO and
     * have passed a trial restore. An automatic failback also waits until the target has been ready
     * long enough.
     */
    Optional<GroupDecision> tryBegin(GroupState state, VolumeGroupSpecs specs) {
        return dueMove(state)
                .filter(move -> !state.view().awaitsCopyCheck(move.target()))
                .filter(move ->
                        groupsToMove(state, move)
                                .allMatch(group ->
                                        TrialRequest.hasPassed(group, move.target())
                                                && obstacle(group, move.target()).isEmpty()))
                .map(move -> {
                    String steps =
                            state.grant().primary()
                                    + " stops writing and sends its final generation; then "
                                    + move.target()
                                    + " becomes primary";
                    return state.writable(phaseOf(move), steps)
                            .prependEffects(
                                    specs.stepDown(),
                                    RecordEvent.normal(move.type() + "Started", steps));
                });
    }

    /**
     * Returns the move that only waits for its trial restore. An earlier trial would not show that
     * the target's agent still lives.
     */
    Optional<RequestedMove> dueMove(GroupState state) {
        return plannedMove(state)
                .filter(move ->
                        move.operation().isPresent()
                                || !state.view().control().isPaused()
                                || state.view().application().status().recovery().isPresent())
                .filter(move ->
                        move.operation().isPresent()
                                || hasBeenReadyFor(
                                        state.context(), move.target(), options.failbackDelay()))
                .filter(move ->
                        groupsToMove(state, move)
                                .allMatch(group -> isUpToDate(group, move.target())));
    }

    private static Optional<RequestedMove> plannedMove(GroupState state) {
        return RequestedMove.of(state.view())
                .filter(RequestedMove::isPlanned)
                .filter(move -> !move.target().equals(state.grant().primary()));
    }

    /**
     * Returns a problem that would keep the source from handing over, or the target from starting.
     */
    private static Optional<String> obstacle(GroupState state, ClusterName target) {
        return FailoverReadiness.problemOfPrimary(state)
                .or(() -> FailoverReadiness.reportOf(state, target))
                .or(() -> state.view().reasonNotToRunOn(target));
    }

    private static ProtectionPhase phaseOf(RequestedMove move) {
        return move.type() == RecoveryOperation.Type.Relocate
                ? ProtectionPhase.Relocating
                : ProtectionPhase.FailingBack;
    }

    /** Returns the application's groups that are not yet granted to the target. */
    private static Stream<GroupState> groupsToMove(GroupState state, RequestedMove move) {
        return state.allGroups().filter(group -> !group.grant().primary().equals(move.target()));
    }

    private static boolean isUpToDate(GroupState state, ClusterName target) {
        RecoveryContext context = state.context();
        return state.hasUsableGeneration(target)
                && state.group()
                        .confirmedOn(target)
                        .map(volumeGroup -> GroupState.lagAt(volumeGroup, context.now().wall()))
                        .filter(lag -> lag.compareTo(context.policy().rpoDuration()) <= 0)
                        .isPresent();
    }

    private static boolean hasBeenReadyFor(
            RecoveryContext context, ClusterName member, Duration minDuration) {
        MemberCluster cluster = context.view().members().get(member);
        return cluster != null && cluster.hasBeenReadyFor(minDuration, context.now().wall());
    }

    /**
     * Continues, completes or aborts a move after the primary was asked to step down in the current
     * epoch.
     */
    GroupDecision decide(GroupState observed, VolumeGroupSpecs specs) {
        Duration now = observed.context().now().uptime();
        GroupState state = observed.withTimers(observed.timers().markSteppingDown(now));
        Optional<RequestedMove> back = MoveReversal.inProgress(state);
        Optional<RequestedMove> move =
                back.or(() -> plannedMove(state))
                        .filter(wanted -> state.view().isReady(wanted.target()));
        Optional<String> obstacle =
                move.filter(_ -> back.isEmpty()).flatMap(wanted -> reportedFailure(state, wanted));
        Optional<GroupDecision> completed =
                move.filter(_ -> obstacle.isEmpty())
                        .flatMap(wanted -> tryComplete(state, wanted, back.isPresent()));
        if (completed.isPresent()) {
            return completed.get();
        }
        Duration waited = now.minus(state.timers().stepDownSince().orElseThrow());
        Optional<GroupDecision> failover =
                FailoverDecider.decideIfPrimaryLost(state)
                        .filter(_ -> !MoveReversal.delaysFailover(state, waited));
        if (failover.isPresent()) {
            return failover.get();
        }
        if (back.isPresent()) {
            return awaitReversal(state, back.get().target(), specs);
        }
        if (obstacle.isPresent()) {
            return abort(state, obstacle.get());
        }
        if (move.isEmpty()) {
            return abort(
                    state, "the move was cancelled, or its target is no longer ready or allowed");
        }
        if (waited.compareTo(options.stepDownTimeout()) >= 0) {
            return abort(
                    state,
                    "the final generation was not acknowledged within "
                            + options.stepDownTimeout().toSeconds()
                            + " s");
        }
        String step =
                state.finalGeneration().isEmpty()
                        ? " is stopping the application"
                        : " is sending its final generation to " + move.get().target();
        return state.fenced(phaseOf(move.get()), state.grant().primary() + step)
                .prependEffects(specs.continueStepDown());
    }

    /**
     * Waits for the way back, without a deadline: another epoch without a snapshot would leave the
     * source's copy too old to fail over to. Only a person can give the source up.
     */
    private static GroupDecision awaitReversal(
            GroupState state, ClusterName source, VolumeGroupSpecs specs) {
        ApplicationView view = state.view();
        ClusterName target = state.grant().primary();
        if (MoveReversal.isRequested(view, target)) {
            return abort(state, "a failover to it was requested");
        }
        String wait =
                view.isReady(source)
                        ? "waiting for " + target + " to confirm that it has stopped"
                        : "it is not ready; to try %s again, run: %s"
                                .formatted(target, state.failoverCommand(target));
        return state.fenced(ProtectionPhase.FailingBack, "returning to " + source + "; " + wait)
                .prependEffects(specs.continueStepDown());
    }

    private static Optional<String> reportedFailure(GroupState state, RequestedMove move) {
        return groupsToMove(state, move)
                .map(group ->
                        FailoverReadiness.reportOf(group, move.target())
                                .or(() -> sourceFailure(group)))
                .flatMap(Optional::stream)
                .findFirst()
                .or(() ->
                        state.view()
                                .workloadDenialIn(move.target())
                                .filter(_ -> !state.view().isGrantedTo(move.target())));
    }

    /** Returns the reason why the source cannot take its final snapshot. */
    private static Optional<String> sourceFailure(GroupState state) {
        return FailoverReadiness.problemOfPrimary(state)
                .filter(_ -> state.finalGeneration().isEmpty());
    }

    /** Grants the next epoch to the target if it holds the final generation of every group. */
    private static Optional<GroupDecision> tryComplete(
            GroupState state, RequestedMove move, boolean reversed) {
        ClusterName target = move.target();
        ClusterName source = state.grant().primary();
        GrantCause cause =
                reversed
                        ? new GrantCause.Reversal(source, MoveReversal.cause(state.view()))
                        : move.type() == RecoveryOperation.Type.Relocate
                                ? new GrantCause.Relocate(source)
                                : new GrantCause.Failback(source);
        return state.finalGeneration()
                .filter(_ ->
                        groupsToMove(state, move)
                                .allMatch(group -> holdsFinalGeneration(group, target)))
                .map(finalGeneration ->
                        state.raiseEpoch(
                                target,
                                finalGeneration,
                                cause,
                                reason -> RecordEvent.normal(move.type() + "Committed", reason)));
    }

    static boolean holdsFinalGeneration(GroupState state, ClusterName target) {
        return state.hasUsableGeneration(target)
                && state.volumeGroupOn(target)
                        .map(replica -> replica.status().generation())
                        .equals(state.finalGeneration());
    }

    /**
     * Grants the role to the same primary again. This needs a new epoch, because a member that
     * stepped down never writes in the old one again.
     */
    static GroupDecision abort(GroupState state, String detail) {
        Grant grant = state.grant();

        var cause =
                new GrantCause.Return(grant.primary() + " stays primary in a new epoch: " + detail);
        return state.raiseEpoch(
                grant.primary(),
                state.newestGeneration(),
                cause,
                reason -> RecordEvent.warning("MoveAbandoned", reason));
    }
}
