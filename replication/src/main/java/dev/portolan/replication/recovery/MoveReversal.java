package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.lease.VolumeLease;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a planned move turns back, because its target cannot start or a person asks for its
 * source. The way back is a planned move too: each group steps down on the target, and one that has
 * not written there hands back the generation that it received. So nothing is lost. Pure.
 */
public final class MoveReversal {
    /**
     * The time that the target's agent gets to confirm, before a requested failover goes on without
     * it.
     */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(10);

    private static final String UNCONFIRMED = "the target's volume agent did not confirm its epoch";

    private MoveReversal() {}

    /** Asks the target of a move to step down, if the move is to turn back. */
    static Optional<GroupDecision> tryBegin(GroupState state, VolumeGroupSpecs specs) {
        ApplicationView view = state.view();
        Optional<Recovery> move = reversibleMove(state);
        Optional<String> cause = move.flatMap(found -> cause(view, found));
        if (move.isEmpty() || (cause.isEmpty() && !hasBegun(view, move.get()))) {
            return Optional.empty();
        }
        String reason =
                "returning to %s, because %s"
                        .formatted(
                                move.get().from(), cause.orElse("another group has turned back"));
        return Optional.of(
                state.fenced(ProtectionPhase.FailingBack, reason)
                        .prependEffects(
                                specs.stepDown(), RecordEvent.warning("MoveReversed", reason)));
    }

    /**
     * Gives up the epoch of a target whose agent does not confirm it. The target has not written,
     * because a promotion first records lease terms. This step moves the Lease on to the next
     * epoch, so that no promotion in flight can still do that; {@link #completeWithdrawal} follows.
     *
     * @param patience the time after the grant that the agent gets
     */
    static Optional<GroupDecision> withdrawIfUnconfirmed(FencingProof proof, Duration patience) {
        GroupState state = proof.state();
        ApplicationView view = state.view();
        Grant grant = state.grant();
        boolean unconfirmed =
                isGrantOfMove(grant)
                        && state.primaryVolumeGroup()
                                .filter(target ->
                                        target.status().epochSeen().next().equals(grant.epoch()))
                                .isPresent()
                        && proof.live().isEmpty();
        Duration waited =
                state.context().now().uptime().minus(state.timers().grantedSince().orElseThrow());
        boolean overdue =
                waited.compareTo(patience) >= 0
                        && view.runningOperation().filter(RecoveryOperation::isFailover).isEmpty();
        Optional<ClusterName> source =
                reversibleMove(state)
                        .map(Recovery::from)
                        .filter(from -> unconfirmed && (overdue || isRequested(view, from)));
        Optional<Revision> stored =
                state.group().lease().map(ApplicationView.ObservedLease::revision);
        if (source.isEmpty() || stored.isEmpty()) {
            return Optional.empty();
        }
        var lease = new VolumeLease(grant.group(), grant.epoch().next(), source.get(), List.of());
        String reason = "returning to " + source.get() + ", because " + UNCONFIRMED;
        return Optional.of(
                state.fenced(ProtectionPhase.FailingBack, reason)
                        .prependEffects(new ReplicationEffect.UpdateLease(lease, stored)));
    }

    /** Grants the next epoch to a move's source, if the Lease already names both. */
    static Optional<GroupDecision> completeWithdrawal(GroupState state) {
        Grant grant = state.grant();
        var cause = new GrantCause.Reversal(grant.primary(), Optional.of(UNCONFIRMED));
        return state.group()
                .lease()
                .map(ApplicationView.ObservedLease::lease)
                .filter(lease -> isGrantOfMove(grant) && lease.epoch().equals(grant.epoch().next()))
                .map(lease ->
                        state.raiseEpoch(
                                lease.holder(),
                                grant.floor(),
                                cause,
                                reason -> RecordEvent.warning("MoveReversed", reason)));
    }

    private static boolean isGrantOfMove(Grant grant) {
        return grant.cause() instanceof GrantCause.PlannedMove;
    }

    /**
     * Returns the unfinished move to this group's primary, if its source could take all groups
     * back.
     */
    private static Optional<Recovery> reversibleMove(GroupState state) {
        ApplicationView view = state.view();
        return unfinishedMove(view)
                .filter(move ->
                        move.to().equals(state.grant().primary())
                                && state.context().policy().externalStorage().isEmpty())
                .filter(move ->
                        view.isReady(move.from())
                                && view.groups().stream()
                                        .allMatch(group -> canGoBack(group, move)));
    }

    /** Returns the move that takes the application back, once a group has begun it. */
    static Optional<RequestedMove> inProgress(GroupState state) {
        ApplicationView view = state.view();
        return unfinishedMove(view)
                .filter(move -> move.to().equals(state.grant().primary()) && hasBegun(view, move))
                .map(move ->
                        new RequestedMove(
                                RecoveryOperation.Type.Failback, move.from(), Optional.empty()));
    }

    /** Returns true if a move to this member is turning back, or has done so. */
    public static boolean hasLeft(ApplicationView view, ClusterName member) {
        return unfinishedMove(view)
                .filter(move -> move.to().equals(member) && hasBegun(view, move))
                .isPresent();
    }

    /** Returns true while a requested failover waits for the proof that it would lose nothing. */
    static boolean delaysFailover(GroupState state, Duration waited) {
        return inProgress(state)
                        .filter(back -> isRequested(state.view(), back.target()))
                        .isPresent()
                && waited.compareTo(CONFIRMATION_TIMEOUT) < 0;
    }

    /** Returns why a move turns back, or empty if it goes on. */
    static Optional<String> cause(ApplicationView view) {
        return unfinishedMove(view).flatMap(move -> cause(view, move));
    }

    private static Optional<String> cause(ApplicationView view, Recovery move) {
        return view.groups().stream()
                .filter(group -> !hasWritten(group))
                // FallbackDecider returns a single group whose generation is damaged, and says so.
                .filter(group ->
                        view.groups().size() > 1 || FallbackDecider.damage(group).isEmpty())
                .flatMap(group -> group.obstacleOn(move.to()).stream())
                .findFirst()
                .map(obstacle -> move.to() + " cannot start: " + obstacle.message())
                .or(() ->
                        Optional.of("a failover to it was requested")
                                .filter(_ -> isRequested(view, move.from())));
    }

    /**
     * Returns the relocation or failback that has been granted to its target, and is not complete.
     */
    private static Optional<Recovery> unfinishedMove(ApplicationView view) {
        return view.application()
                .status()
                .recovery()
                .filter(move ->
                        move.type() == RecoveryOperation.Type.Relocate
                                || move.type() == RecoveryOperation.Type.Failback)
                .filter(move -> !move.epoch().equals(Epoch.NONE));
    }

    /** Returns true if a failover to a member is running. */
    static boolean isRequested(ApplicationView view, ClusterName member) {
        return RequestedMove.of(view)
                .filter(move -> !move.isPlanned() && move.target().equals(member))
                .isPresent();
    }

    private static boolean hasBegun(ApplicationView view, Recovery move) {
        for (GroupView group : view.groups()) {
            if (group.grant().filter(grant -> hasTurnedBack(group, grant, move.to())).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasTurnedBack(GroupView group, Grant grant, ClusterName target) {
        if (!grant.primary().equals(target)) {
            return grant.cause() instanceof GrantCause.Reversal reversal
                    && reversal.target().equals(target);
        }
        return group.volumeGroupOn(target)
                .filter(found -> found.spec().epoch().equals(grant.epoch()))
                .filter(found -> found.spec().role() == VolumeGroup.Role.Secondary)
                .isPresent();
    }

    private static boolean hasWritten(GroupView group) {
        return group.primaryStatus()
                .map(status -> status.host().writer())
                .equals(group.grant().map(Grant::epoch));
    }

    /**
     * Returns true if the source has the generation that it handed over, or can be sent a newer
     * one.
     */
    private static boolean canGoBack(GroupView group, Recovery move) {
        return group.grant()
                .filter(grant ->
                        grant.primary().equals(move.from())
                                || hasWritten(group)
                                || group.statusOn(move.from())
                                        .filter(source ->
                                                GenerationLineage.contains(grant, source)
                                                        && source.generation()
                                                                .equals(grant.floor()))
                                        .isPresent())
                .isPresent();
    }
}
