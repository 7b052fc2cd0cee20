package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether, when and to which replica a volume group fails over while its primary's cluster
 * is not ready. Pure.
 *
 * <p>The primary is the member that the current grant allows to write; replicas hold its numbered
 * snapshots (generations). A replica can take over if it is ready, and its newest snapshot is
 * verified, within the policy's lag limit, and part of the primary's history (lineage).
 */
final class FailoverDecider {
    private FailoverDecider() {}

    /**
     * Returns a decision to wait or to fail over, or empty if the primary is not lost and no
     * RecoveryOperation asks for a failover.
     */
    static Optional<GroupDecision> decideIfPrimaryLost(GroupState state) {
        return RequestedMove.of(state.view())
                .filter(move -> !move.isPlanned() && !move.target().equals(state.grant().primary()))
                .map(move -> decideRequested(state, move))
                .or(() ->
                        state.timers()
                                .primaryLostSince()
                                .map(observedUptime -> decide(state, observedUptime)));
    }

    /** Fails over to an operation's target. The policy's delay and lag limit do not apply. */
    private static GroupDecision decideRequested(GroupState state, RequestedMove move) {
        ClusterName target = move.target();
        return state.group().confirmedOn(target).isPresent() && state.hasUsableGeneration(target)
                ? failOver(state, target, "requested by " + move.operation().orElseThrow())
                : waiting(state, target + " reports no complete generation");
    }

    private static GroupDecision decide(GroupState state, Duration observedUptime) {
        RecoveryContext context = state.context();
        String problem = state.grant().primary() + " is not ready";
        ReplicationPolicy.AutoFailover autoFailover = context.policy().autoFailover();
        // Groups never part, so a failover that has begun goes on.
        if (context.view().control().isPaused()
                && context.view().isGrantedTo(state.grant().primary())) {
            return waiting(
                    state,
                    problem
                            + ", and the control cluster is paused; resume it, or request a"
                            + " failover");
        }
        if (!autoFailover.enabled()) {
            return waiting(
                    state,
                    problem
                            + ", and automatic failover is disabled (autoFailover.enabled is"
                            + " false)");
        }
        Instant lostAt = lostAt(context, state.grant().primary(), observedUptime);
        Duration outage = Duration.between(lostAt, context.now().wall());
        Duration remaining = autoFailover.afterDuration().minus(outage);
        if (remaining.isPositive()) {
            return waiting(state, problem + "; failing over in " + formatSeconds(remaining));
        }
        Optional<String> turn = FailoverOrder.reasonToWait(context.view(), remaining.negated());
        if (turn.isPresent()) {
            return waiting(state, problem + "; " + turn.get());
        }
        Optional<ClusterName> successor = selectSuccessor(state, lostAt);
        if (successor.filter(context.view()::awaitsCopyCheck).isPresent()) {
            return waiting(
                    state, problem + "; admission is checking the copy for " + successor.get());
        }
        if (successor.isPresent()) {
            String cause =
                    state.grant().primary() + " has not been ready for " + formatSeconds(outage);
            return failOver(state, successor.get(), cause);
        }
        return waiting(
                state,
                problem
                        + ", and no ready member holds a complete generation"
                        + (context.view().groups().size() > 1 ? " of every group" : "")
                        + autoFailover
                                .maxLagDuration()
                                .map(maxLag -> " at most " + formatSeconds(maxLag) + " behind")
                                .orElse("")
                        + barriers(state));
    }

    private static String barriers(GroupState state) {
        return state.group().volumeGroups().keySet().stream()
                .sorted()
                .flatMap(member -> state.view().barrierTo(member).stream())
                .map(reason -> " and may run the workload; " + reason)
                .findFirst()
                .orElse("");
    }

    private static GroupDecision failOver(GroupState state, ClusterName member, String cause) {
        return state.stopIfUnfenceable().orElseGet(() -> raiseEpoch(state, member, cause));
    }

    private static GroupDecision raiseEpoch(GroupState state, ClusterName member, String cause) {
        VolumeGroupStatus copy = state.group().statusOn(member).orElseThrow();
        Optional<RestorePoint> earlier = RollbackDecider.pointBeforeRestore(state, member);
        Generation floor = earlier.map(RestorePoint::generation).orElse(copy.generation());
        var failover =
                new GrantCause.Failover(
                        cause
                                + "; "
                                + member
                                + " resumes from generation "
                                + floor
                                + earlier.map(RestorePoint::time)
                                        .or(copy::cutTime)
                                        .filter(_ ->
                                                state.context().policy().sharedStorage().isEmpty())
                                        .map(time ->
                                                "; "
                                                        + Recovery.describeOpenLoss(
                                                                time, state.grant().primary()))
                                        .orElse(""));
        return state.raiseEpoch(
                member, floor, failover, reason -> RecordEvent.warning("FailoverStarted", reason));
    }

    /**
     * Selects the new primary among the members that can take over every group of the application.
     * The order is the same for each group, so that they never part: the most groups already
     * granted, then no obstacle, then the latest snapshot of the stalest group, then the name.
     */
    private static Optional<ClusterName> selectSuccessor(GroupState state, Instant lostAt) {
        RecoveryContext context = state.context();
        List<ClusterName> able =
                state.group().volumeGroups().keySet().stream()
                        .filter(member -> !member.equals(state.grant().primary()))
                        .filter(member -> context.view().isReady(member))
                        .filter(member ->
                                groupsToMove(context, member)
                                        .allMatch(group ->
                                                canTakeOver(context, group, member, lostAt)))
                        .toList();
        // A former replica keeps its old snapshots. Starting from those would delete the newer ones
        // everywhere.
        Instant newest =
                able.stream()
                        .map(member -> stalestSnapshot(context, member))
                        .max(Comparator.naturalOrder())
                        .orElse(Instant.MIN);
        return able.stream()
                .filter(member ->
                        Duration.between(stalestSnapshot(context, member), newest)
                                        .compareTo(context.tolerableLag())
                                <= 0)
                .filter(member -> context.view().barrierTo(member).isEmpty())
                .min(
                        Comparator.comparingLong((ClusterName member) ->
                                        groupsToMove(context, member).count())
                                .thenComparing(member ->
                                        context.view().obstacleOn(member).isPresent()
                                                || context.view()
                                                        .reasonNotToRunOn(member)
                                                        .isPresent())
                                .thenComparing(
                                        member -> stalestSnapshot(context, member),
                                        Comparator.reverseOrder())
                                .thenComparing(Comparator.naturalOrder()));
    }

    private static Stream<GroupView> groupsToMove(RecoveryContext context, ClusterName to) {
        return context.view().groups().stream()
                .filter(group ->
                        group.grant().filter(grant -> !grant.primary().equals(to)).isPresent());
    }

    private static boolean canTakeOver(
            RecoveryContext context, GroupView group, ClusterName member, Instant lostAt) {
        Grant grant = group.grant().orElseThrow();
        VolumeGroup replica = group.volumeGroups().get(member);
        return replica != null
                // An older status may name a generation that the member has since replaced.
                && replica.status().epochSeen().equals(grant.epoch())
                && GenerationLineage.contains(grant, replica.status())
                && isFreshEnough(context, replica, lostAt);
    }

    private static Instant stalestSnapshot(RecoveryContext context, ClusterName member) {
        return groupsToMove(context, member)
                .map(group ->
                        group.statusOn(member)
                                .flatMap(VolumeGroupStatus::cutTime)
                                .orElse(Instant.MIN))
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }

    private static boolean isFreshEnough(
            RecoveryContext context, VolumeGroup replica, Instant lostAt) {
        return context.policy()
                .autoFailover()
                .maxLagDuration()
                .map(maxLag -> GroupState.lagAt(replica, lostAt).compareTo(maxLag) <= 0)
                .orElse(true);
    }

    private static Instant lostAt(
            RecoveryContext context, ClusterName member, Duration observedUptime) {
        ReconcileTime now = context.now();
        Instant observedAt = now.wall().minus(now.uptime().minus(observedUptime));
        MemberCluster cluster = context.view().members().get(member);
        return cluster == null ? observedAt : cluster.lostSince().orElse(observedAt);
    }

    private static GroupDecision waiting(GroupState state, String reason) {
        // The status names a primary only once its agent has confirmed that it enforces the lease.
        // Without that, the lost primary may keep writing.
        boolean enforced = state.context().application().status().primary().isPresent();
        return enforced
                ? state.fenced(ProtectionPhase.Fenced, reason)
                : state.unfenced(ProtectionPhase.Protecting, reason);
    }

    private static String formatSeconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
}
