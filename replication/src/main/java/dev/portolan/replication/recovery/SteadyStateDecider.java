package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.volume.BackupProblem;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.planner.ReplicationPlanner;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides the next step of a volume group whose primary has been promoted: starts a failover or
 * planned move if one is due, and otherwise keeps the members' specs up to date. Pure.
 *
 * <p>The primary is the member that the current grant allows to write. It counts as writable once
 * its agent reports so under the grant's fencing token (epoch). The group is Protected while enough
 * other members could take over from a snapshot (generation).
 */
final class SteadyStateDecider {
    private final PlannedMoveDecider plannedMove;

    SteadyStateDecider(PlannedMoveDecider plannedMove) {
        this.plannedMove = plannedMove;
    }

    GroupDecision decide(GroupState state, VolumeGroup volumeGroup, VolumeGroupSpecs specs) {
        Grant grant = state.grant();
        Optional<GroupDecision> turnBack = MoveReversal.tryBegin(state, specs);
        if (turnBack.isPresent()) {
            return turnBack.get();
        }
        Optional<GroupDecision> failover = FailoverDecider.decideIfPrimaryLost(state);
        if (failover.isPresent()) {
            return failover.get().prependEffects(specs.updateSecondaries());
        }
        Optional<Obstacle> lostVolume = state.lostVolume();
        if (lostVolume.isPresent()) {
            return RollbackDecider.tryBegin(state, specs)
                    .orElseGet(() -> LostVolumeDecider.decide(state, lostVolume.get(), specs));
        }
        boolean writable =
                volumeGroup.status().writable()
                        && volumeGroup.status().epochSeen().equals(grant.epoch());
        if (writable) {
            Optional<GroupDecision> moveStart =
                    plannedMove
                            .tryBegin(state, specs)
                            .or(() -> RollbackDecider.tryBegin(state, specs));
            if (moveStart.isPresent()) {
                return moveStart.get();
            }
        }
        Optional<GroupDecision> fallback = FallbackDecider.decideIfGenerationLost(state);
        if (fallback.isPresent()) {
            return fallback.get().prependEffects(specs.updateSecondaries());
        }
        List<ReplicationEffect> effects = new ArrayList<>();
        specs.updatePrimaryIfChanged(grant.primary()).ifPresent(effects::add);
        effects.addAll(specs.updateSecondaries());
        if (!writable) {
            String detail =
                    volumeGroup.status().equals(VolumeGroupStatus.EMPTY)
                            ? "the primary's volume agent has not reported a status"
                            : volumeGroup.status().message();
            return state.fenced(
                            state.transitionPhase(),
                            grant.reason()
                                    + (detail.isEmpty() ? "" : "; " + detail)
                                    + state.view()
                                            .reasonNotToRunOn(grant.primary())
                                            .map(problem -> "; " + problem)
                                            .orElse(""))
                    .prependEffects(effects);
        }
        return writableDecision(state, specs).prependEffects(effects);
    }

    private static GroupDecision writableDecision(GroupState state, VolumeGroupSpecs specs) {
        Optional<String> uncovered =
                state.view().otherClaimsIn(state.grant().primary()).or(state.view()::tooManyPods);
        if (uncovered.isPresent()) {
            return state.writable(ProtectionPhase.Protecting, uncovered.get());
        }
        Optional<String> problem = FailoverReadiness.problemOfPrimary(state);
        if (problem.isPresent()) {
            return state.writable(ProtectionPhase.Degraded, problem.get());
        }
        if (state.context().policy().replicas() == 0) {
            // The bucket is the only other copy.
            Optional<BackupProblem> failure = BackupTasks.problemOf(state.context(), state.group());
            if (failure.isPresent()) {
                return state.writable(ProtectionPhase.Degraded, failure.get().message());
            }
            if (BackupTasks.reportOf(state.group()).last().isEmpty()) {
                return state.writable(
                        ProtectionPhase.Protecting,
                        "waiting for a complete backup" + agentMessages(state));
            }
        }
        List<ClusterName> replicas = specs.selection().replicas();
        List<ClusterName> usable = replicas.stream().filter(state::hasUsableGeneration).toList();
        if (usable.size() >= state.context().policy().replicas()) {
            return replicatedDecision(state, usable);
        }
        return tooFewCopiesDecision(state, specs.selection());
    }

    /** Copies that are on their way are normal; those that a lost member prevents are not. */
    private static GroupDecision tooFewCopiesDecision(
            GroupState state, ReplicationPlanner.Selection selection) {
        if (!selection.shortfall().isEmpty()) {
            boolean isAnyLost =
                    state.view().members().values().stream()
                            .anyMatch(member -> member.lostSince().isPresent());
            return state.writable(
                    isAnyLost ? ProtectionPhase.Degraded : ProtectionPhase.Protecting,
                    selection.shortfall());
        }
        return selection.replicas().stream()
                .filter(replica -> !state.view().isReady(replica))
                .findFirst()
                .map(lost ->
                        state.writable(
                                ProtectionPhase.Degraded,
                                lost + " is not ready, so it cannot take over"))
                .orElseGet(() ->
                        state.writable(
                                ProtectionPhase.Protecting,
                                "waiting for a complete generation on "
                                        + MessageText.list(selection.replicas())
                                        + agentMessages(state)));
    }

    private static GroupDecision replicatedDecision(GroupState state, List<ClusterName> replicas) {
        Grant grant = state.grant();
        String unguarded = state.group().primaryStatus().orElseThrow().host().unguarded();
        if (!unguarded.isEmpty()) {
            // This is normal until the first pods have restarted with their gate.
            return state.writable(
                    ProtectionPhase.Protecting,
                    unguarded + "; a failover would need an attestation");
        }
        Optional<String> problem = FailoverReadiness.problemOfReplicas(state, replicas);
        if (problem.isPresent()) {
            return state.writable(ProtectionPhase.Degraded, problem.get());
        }
        List<ClusterName> untried =
                replicas.stream()
                        .filter(replica ->
                                state.volumeGroupOn(replica)
                                        .orElseThrow()
                                        .status()
                                        .trial()
                                        .pending())
                        .toList();
        return replicas.size() - untried.size() < state.context().policy().replicas()
                ? state.writable(
                        ProtectionPhase.Protecting,
                        "waiting for a trial restore on " + MessageText.list(untried))
                : state.writable(
                        ProtectionPhase.Protected,
                        grant.primary() + " is primary in epoch " + grant.epoch());
    }

    private static String agentMessages(GroupState state) {
        var text = new StringBuilder();
        for (var entry : new TreeMap<>(state.group().volumeGroups()).entrySet()) {
            String message = entry.getValue().status().message();
            if (!message.isEmpty()) {
                text.append("; ").append(entry.getKey()).append(" reports: ").append(message);
            }
        }
        return text.toString();
    }
}
