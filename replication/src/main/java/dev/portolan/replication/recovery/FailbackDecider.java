package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationOptions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides the steps of a failback: the planned, lossless move of the primary role, the right to
 * write a volume group, to the preferred member cluster.
 *
 * <p>The primary stops writing and sends a final snapshot (generation). The preferred member is
 * granted the role, under the next fencing token (epoch), only when it holds exactly that
 * generation. Otherwise the failback is aborted, and the primary resumes in a new epoch. Pure.
 */
final class FailbackDecider {
    private final ReplicationOptions options;

    FailbackDecider(ReplicationOptions options) {
        this.options = options;
    }

    /**
     * Asks the primary to step down if the preferred member has been ready long enough and its
     * replica meets the RPO. Returns empty otherwise.
     */
    Optional<GroupDecision> tryBegin(GroupState state, VolumeGroupSpecs specs) {
        return failbackTarget(state)
                .filter(target -> hasBeenReadyFor(state.context(), target, options.failbackDelay()))
                .filter(target -> isUpToDate(state, target))
                .map(target ->
                        state.writable(
                                        ProtectionPhase.FailingBack,
                                        "failing back to the preferred member " + target)
                                .prependEffects(
                                        List.of(
                                                specs.stepDown(),
                                                new ReplicationEffect.RecordEvent(
                                                        Severity.Normal,
                                                        "FailbackStarted",
                                                        state.grant().primary()
                                                                + " stops writing and sends its"
                                                                + " final generation; then "
                                                                + target
                                                                + " becomes primary"))));
    }

    private static Optional<ClusterName> failbackTarget(GroupState state) {
        return state.context()
                .application()
                .spec()
                .preferredMember()
                .filter(target -> !target.equals(state.grant().primary()));
    }

    private static boolean isUpToDate(GroupState state, ClusterName target) {
        RecoveryContext context = state.context();
        return state.hasUsableGeneration(target)
                && state.volumeGroupOn(target)
                        .filter(volumeGroup ->
                                volumeGroup.status().epochSeen().equals(state.grant().epoch()))
                        .map(volumeGroup -> GroupState.lagAt(volumeGroup, context.now().wall()))
                        .filter(lag -> lag.compareTo(context.policy().rpoDuration()) <= 0)
                        .isPresent();
    }

    private static boolean hasBeenReadyFor(
            RecoveryContext context, ClusterName member, Duration minDuration) {
        MemberCluster cluster = context.view().members().get(member);
        return cluster != null
                && cluster.status().conditions().stream()
                        .filter(condition -> condition.type().equals(MemberCluster.READY))
                        .anyMatch(condition ->
                                condition.isTrue()
                                        && !condition
                                                .lastTransitionTime()
                                                .plus(minDuration)
                                                .isAfter(context.now().wall()));
    }

    /**
     * Continues, completes or aborts a failback after the primary was asked to step down in the
     * current epoch.
     */
    GroupDecision decide(GroupState observed, VolumeGroup volumeGroup, VolumeGroupSpecs specs) {
        Duration now = observed.context().now().uptime();
        GroupState state = observed.withTimers(observed.timers().markSteppingDown(now));
        Optional<ClusterName> target =
                failbackTarget(state).filter(observed.context().view()::isReady);
        Optional<GroupDecision> completed = target.flatMap(member -> tryComplete(state, member));
        if (completed.isPresent()) {
            return completed.get();
        }
        Optional<GroupDecision> failover = FailoverDecider.decideIfPrimaryLost(state);
        if (failover.isPresent()) {
            return failover.get();
        }
        if (target.isEmpty()) {
            return abort(state, volumeGroup, "the preferred member is no longer ready");
        }
        Duration waited = now.minus(state.timers().stepDownSince().orElseThrow());
        if (waited.compareTo(options.stepDownTimeout()) >= 0) {
            return abort(
                    state,
                    volumeGroup,
                    "the final generation was not acknowledged within "
                            + options.stepDownTimeout().toSeconds()
                            + " s");
        }
        List<ReplicationEffect> effects = new ArrayList<>(specs.updateSecondaries());
        specs.stepDownIfChanged().ifPresent(effects::add);
        return state.fenced(
                        ProtectionPhase.FailingBack,
                        state.grant().primary()
                                + " is sending its final generation to "
                                + target.get())
                .prependEffects(effects);
    }

    /** Grants the next epoch to the target if it holds the primary's final generation. */
    private static Optional<GroupDecision> tryComplete(GroupState state, ClusterName target) {
        return state.finalGeneration()
                .filter(finalGeneration -> state.hasUsableGeneration(target))
                .filter(finalGeneration ->
                        state.volumeGroupOn(target)
                                .map(replica ->
                                        replica.status().generation().equals(finalGeneration))
                                .orElse(false))
                .map(finalGeneration -> {
                    String reason =
                            GrantCause.FAILBACK.formatReason(
                                    target
                                            + " resumes from generation "
                                            + finalGeneration
                                            + ", the final snapshot of "
                                            + state.grant().primary()
                                            + "; nothing is lost");
                    return state.raiseEpoch(
                            target,
                            finalGeneration,
                            reason,
                            ProtectionPhase.FailingBack,
                            new ReplicationEffect.RecordEvent(
                                    Severity.Normal, "FailbackCommitted", reason));
                });
    }

    /**
     * Grants the role to the same primary again. This needs a new epoch, because a member that
     * stepped down never writes in the old one again.
     */
    private static GroupDecision abort(GroupState state, VolumeGroup volumeGroup, String detail) {
        Grant grant = state.grant();
        Generation floor =
                GenerationLineage.contains(grant, volumeGroup.status())
                        ? volumeGroup.status().generation()
                        : grant.floor();
        String reason =
                GrantCause.RETURN.formatReason(
                        grant.primary() + " stays primary in a new epoch: " + detail);
        return state.raiseEpoch(
                grant.primary(),
                floor,
                reason,
                ProtectionPhase.FailingBack,
                new ReplicationEffect.RecordEvent(Severity.Warning, "FailbackAbandoned", reason));
    }
}
