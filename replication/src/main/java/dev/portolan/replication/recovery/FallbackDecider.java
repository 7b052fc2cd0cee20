package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Grants another epoch if a new primary cannot start, because its generation has turned out
 * damaged. The agent has quarantined that generation, and has written nothing in the epoch. The
 * next grant starts from the newest generation that is left on any ready member. Pure.
 */
public final class FallbackDecider {
    /** The time that the member with the best generation gets to confirm the epoch. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(30);

    private FallbackDecider() {}

    /**
     * Returns a description of the loss if the group's new primary lacks the generation that it
     * must start from.
     */
    public static Optional<String> damage(GroupView group) {
        Optional<VolumeGroupStatus> reported =
                group.grant()
                        .flatMap(grant -> group.confirmedOn(grant.primary()))
                        .filter(primary -> primary.spec().role() == VolumeGroup.Role.Primary)
                        // A backup has yet to be downloaded, and the primary reports what fails.
                        .filter(primary ->
                                primary.spec()
                                        .rollback()
                                        .flatMap(Rollback::source)
                                        .filter(RestorePoint.Source::isBackup)
                                        .isEmpty())
                        .map(VolumeGroup::status);
        return reported.flatMap(status -> damage(group.grant().orElseThrow(), status));
    }

    private static Optional<String> damage(Grant grant, VolumeGroupStatus primary) {
        Epoch writer = primary.host().writer();
        Optional<Generation> rollback = grant.cause().restorePoint().map(RestorePoint::generation);
        boolean isMissing =
                rollback.isPresent()
                        ? !primary.retained().holds(rollback.get())
                        // The writer of the previous epoch goes on from its volumes.
                        : !writer.next().equals(grant.epoch())
                                && primary.generation().compareTo(grant.floor()) < 0;
        if (primary.writable() || writer.equals(grant.epoch()) || !isMissing) {
            return Optional.empty();
        }
        return Optional.of(
                "generation %s of group %s is damaged or missing on %s"
                        .formatted(
                                rollback.orElse(grant.floor()),
                                grant.group().group(),
                                grant.primary()));
    }

    static Optional<GroupDecision> decideIfGenerationLost(GroupState state) {
        return damage(state.group()).map(damage -> decide(state, damage));
    }

    private static GroupDecision decide(GroupState state, String damage) {
        Grant grant = state.grant();
        Optional<Map.Entry<ClusterName, VolumeGroup>> best = bestCopy(state);
        if (best.isEmpty()) {
            return waiting(
                    state,
                    damage
                            + (state.view().groups().size() == 1
                                    ? ", and no ready member holds another; bring back a member"
                                            + " that has a copy. If there is none, delete this"
                                            + " ProtectedApplication to go on from the old claims"
                                    : ", which holds no other; move the application with `portolan"
                                            + " dr failover --to MEMBER`"));
        }
        ClusterName member = best.get().getKey();
        VolumeGroupStatus copy = best.get().getValue().status();
        if (!copy.epochSeen().equals(grant.epoch())) {
            return waiting(
                    state,
                    damage + "; waiting for " + member + " to confirm epoch " + grant.epoch());
        }
        if (!copy.verified()) {
            return waiting(state, damage + "; checking generation " + copy.generation());
        }
        String choice = member + " resumes from generation " + copy.generation();
        boolean isFinalSnapshot =
                !(grant.cause().original() instanceof GrantCause.Failover)
                        && copy.stepDown()
                                .filter(stepDown ->
                                        stepDown.generation().equals(copy.generation())
                                                && stepDown.generation().equals(grant.floor()))
                                .isPresent();
        if (isFinalSnapshot) {
            return regrant(
                    state,
                    member,
                    copy,
                    new GrantCause.Return(damage + "; " + choice + ", its final snapshot"));
        }
        Optional<ClusterName> source = readySourceOfPlannedMove(state);
        if (source.isPresent()) {
            return waiting(
                    state,
                    "%s; %s still has all writes; to return there, run: %s"
                            .formatted(damage, source.get(), state.failoverCommand(source.get())));
        }
        if (exceedsMaxLag(state, best.get().getValue())) {
            return waiting(
                    state,
                    "%s, and the snapshot of %s on %s exceeds autoFailover.maxLag; to accept that loss, run: %s"
                            .formatted(
                                    damage,
                                    copy.cutTime().orElseThrow(),
                                    member,
                                    state.failoverCommand(member)));
        }
        return regrant(
                state,
                member,
                copy,
                new GrantCause.Failover(
                        damage
                                + "; "
                                + choice
                                + "; writes acknowledged after "
                                + copy.cutTime().orElseThrow()
                                + " are lost"));
    }

    /**
     * Returns the member that a planned move has left. An older generation would lose its writes.
     */
    private static Optional<ClusterName> readySourceOfPlannedMove(GroupState state) {
        GrantCause cause = state.grant().cause();
        return state.context()
                .application()
                .status()
                .recovery()
                .filter(_ -> cause instanceof GrantCause.PlannedMove)
                .map(Recovery::from)
                .filter(state.view()::isReady);
    }

    /**
     * Returns the member with the latest snapshot. Its epoch does not matter: any generation is a
     * state that the volumes once had, and the loss is reported from its time.
     */
    private static Optional<Map.Entry<ClusterName, VolumeGroup>> bestCopy(GroupState state) {
        ApplicationView view = state.view();
        Grant grant = state.grant();
        Duration now = state.context().now().uptime();
        boolean patient =
                now.minus(state.timers().grantedSince().orElse(now)).compareTo(CONFIRMATION_TIMEOUT)
                        < 0;
        return state.group().volumeGroups().entrySet().stream()
                .filter(copy ->
                        view.isReady(copy.getKey()) && view.barrierTo(copy.getKey()).isEmpty())
                // The other groups stay where they are, and an application cannot span members.
                .filter(copy -> view.groups().size() == 1 || copy.getKey().equals(grant.primary()))
                .filter(copy -> {
                    VolumeGroupStatus status = copy.getValue().status();
                    return (status.verified() || copy.getKey().equals(grant.primary()))
                            && status.cutTime().isPresent()
                            && (patient || status.epochSeen().equals(grant.epoch()))
                            // Its agent is about to delete a generation above the floor.
                            && status.generation().compareTo(grant.floor()) <= 0;
                })
                .max(
                        Comparator.comparing((Map.Entry<ClusterName, VolumeGroup> copy) ->
                                        copy.getValue().status().cutTime().orElseThrow())
                                .thenComparing(copy -> copy.getKey().equals(grant.primary()))
                                .thenComparing(Map.Entry::getKey));
    }

    /**
     * The limit applies as in the choice of a replica: only if no person has asked for the
     * failover.
     */
    private static boolean exceedsMaxLag(GroupState state, VolumeGroup copy) {
        RecoveryContext context = state.context();
        Instant outage =
                context.application()
                        .status()
                        .recovery()
                        .map(Recovery::startTime)
                        .orElse(context.now().wall());
        return context.view().runningOperation().filter(RecoveryOperation::isFailover).isEmpty()
                && context.policy()
                        .autoFailover()
                        .maxLagDuration()
                        .filter(limit -> GroupState.lagAt(copy, outage).compareTo(limit) > 0)
                        .isPresent();
    }

    private static GroupDecision regrant(
            GroupState state, ClusterName member, VolumeGroupStatus copy, GrantCause cause) {
        return state.raiseEpoch(
                member,
                copy.generation(),
                cause,
                reason -> RecordEvent.warning("GenerationDamaged", reason));
    }

    private static GroupDecision waiting(GroupState state, String reason) {
        return state.fenced(state.transitionPhase(), reason);
    }
}
