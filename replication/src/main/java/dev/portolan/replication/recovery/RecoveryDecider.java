package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.lease.VolumeLease;
import dev.portolan.replication.planner.ReplicationPlanner;
import dev.portolan.replication.recovery.GroupDecision.WaitTimers;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The recovery state machine of one volume group. Derives the next step from stored state (the
 * grant, the Lease, and the members' VolumeGroup objects), so a new leader resumes where the
 * previous one stopped. Pure.
 *
 * <p>The grant is the log entry that names the one member that may write (primary) and its fencing
 * token (epoch). This order rules out two writers: raise the epoch in the Raft log; seal the voters
 * of the old lease and wait until it has expired, unless the old primary confirmed that it stopped
 * ({@link FencingProof}); then promote the new primary. A decision is <em>unfenced</em> while the
 * old primary may still write.
 *
 * <p>This class identifies the stage and delegates to {@link InitialGrantDecider}, {@link
 * PromotionDecider}, {@link SteadyStateDecider}, {@link PlannedMoveDecider}, {@link
 * RollbackDecider}, {@link FailoverDecider}, {@link FallbackDecider} or {@link EpochResync}.
 */
public final class RecoveryDecider {
    private final Duration maxClockDrift;
    private final ReplicationPlanner planner;
    private final PromotionDecider promotion;
    private final SteadyStateDecider steadyState;
    private final PlannedMoveDecider plannedMove;
    private final RollbackDecider rollback;

    public RecoveryDecider(ReplicationOptions options) {
        planner = new ReplicationPlanner(options);
        maxClockDrift = options.maxClockDrift();
        promotion = new PromotionDecider(options);
        plannedMove = new PlannedMoveDecider(options);
        rollback = new RollbackDecider(options);
        steadyState = new SteadyStateDecider(plannedMove);
    }

    public GroupDecision decide(RecoveryContext context, GroupView group, WaitTimers timers) {
        return group.grant()
                .map(grant -> decide(new GroupState(context, group, grant, timers)))
                .orElseGet(() -> InitialGrantDecider.decide(context, group, timers));
    }

    private GroupDecision decide(GroupState observed) {
        RecoveryContext context = observed.context();
        Grant grant = observed.grant();
        Duration now = context.now().uptime();
        WaitTimers timers =
                observed.timers()
                        .forEpoch(grant.epoch().value())
                        .markGranted(now)
                        .markPrimaryLost(PrimaryHealth.isLost(observed), now);
        GroupState state = observed.withTimers(timers);
        // After a restore from a backup, members may know a higher epoch than the log.
        Optional<GroupDecision> special =
                EpochResync.decideIfBehind(state)
                        .or(() -> BackupFailoverDecider.decideIfRequested(state))
                        .or(() -> BackupFailoverDecider.holdIfPrimaryReplaced(state));
        if (special.isPresent()) {
            return special.get();
        }
        Epoch leaseEpoch =
                observed.group()
                        .lease()
                        .map(currentLease -> currentLease.lease().epoch())
                        .orElse(Epoch.NONE);
        if (leaseEpoch.compareTo(grant.epoch()) > 0) {
            return MoveReversal.completeWithdrawal(state)
                    .orElseGet(() ->
                            state.unfenced(
                                    state.transitionPhase(),
                                    "the lease is newer than the grant that was read; retrying"));
        }
        List<VolumeLease.Entry> recorded =
                state.group()
                        .lease()
                        .map(stored -> stored.lease().entries())
                        .orElseGet(() -> LeaseTermsPlanner.rebuild(state));
        return decideUnderLease(FencingProof.evaluate(state, recorded, maxClockDrift));
    }

    /**
     * Decides the next step, and puts the update of the Lease before the effects that rely on it.
     */
    private GroupDecision decideUnderLease(FencingProof proof) {
        GroupState state = proof.state();
        ReplicationPlanner.Selection selection = selectReplicas(state);
        Optional<GroupDecision> withdrawal = promotion.withdrawIfUnconfirmed(proof);
        if (withdrawal.isPresent()) {
            return withdrawal.get().withReplicas(selection);
        }
        Optional<VolumeGroup> promoted = state.promotedVolumeGroup();
        // The version of new terms derives from the revision of the stored Lease.
        boolean needsTerms =
                state.group().lease().isPresent()
                        && promoted.map(volumeGroup -> isServing(state, volumeGroup))
                                .orElseGet(() -> PromotionDecider.mayPromote(proof));
        List<VolumeLease.Entry> entries =
                needsTerms
                        ? LeaseTermsPlanner.withDesiredTerms(
                                state, proof.live(), selection.replicas())
                        : proof.live();
        var specs =
                new VolumeGroupSpecs(
                        state,
                        selection,
                        LeaseTermsPlanner.current(state, entries).map(VolumeLease.Entry::terms),
                        plannedMove.dueMove(state).isPresent());
        GroupDecision decision =
                promoted.map(volumeGroup -> decideAfterPromotion(state, volumeGroup, specs))
                        .orElseGet(() -> promotion.decide(proof, specs))
                        .withReplicas(selection);
        var lease =
                new VolumeLease(
                        state.group().name(),
                        state.grant().epoch(),
                        state.grant().primary(),
                        entries);
        Optional<ApplicationView.ObservedLease> stored = state.group().lease();
        return stored.map(ApplicationView.ObservedLease::lease).equals(Optional.of(lease))
                ? decision
                : decision.prependEffects(
                        new ReplicationEffect.UpdateLease(
                                lease, stored.map(ApplicationView.ObservedLease::revision)));
    }

    private static boolean isServing(GroupState state, VolumeGroup volumeGroup) {
        return volumeGroup.spec().role() == VolumeGroup.Role.Primary
                && state.finalGeneration().isEmpty();
    }

    /**
     * Chooses between steady state and a planned move. A primary that has the role Secondary, or
     * has taken its final snapshot, was asked to step down for one.
     */
    private GroupDecision decideAfterPromotion(
            GroupState state, VolumeGroup volumeGroup, VolumeGroupSpecs specs) {
        return isServing(state, volumeGroup)
                ? steadyState.decide(state, volumeGroup, specs)
                : rollback.decide(state, specs).orElseGet(() -> plannedMove.decide(state, specs));
    }

    private ReplicationPlanner.Selection selectReplicas(GroupState state) {
        RecoveryContext context = state.context();
        ClusterName primary = state.grant().primary();
        List<ClusterName> current = new ArrayList<>();
        context.application().status().primary().ifPresent(current::add);
        // A member that is still being seeded must not displace one that holds a copy.
        context.application().status().replicas().stream()
                .sorted(Comparator.comparing(replica -> !replica.verified()))
                .forEach(replica -> current.add(replica.member()));
        current.remove(primary);
        return planner.select(
                new ReplicationPlanner.Input(
                        context.policy(),
                        primary,
                        current.stream().distinct().toList(),
                        RequestedMove.of(context.view())
                                .map(RequestedMove::target)
                                .or(context.application().spec()::preferredMember),
                        context.view().members(),
                        state.group().claims(),
                        context.view().verdicts()),
                context.now().wall());
    }
}
