package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.recovery.GroupDecision.WaitTimers;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The state of one volume group under its current grant. This is the input of the recovery
 * deciders, and has factory methods for their decisions.
 *
 * <p>A grant names the one member that may write (primary), its fencing token (epoch), and the
 * snapshot from which it starts (floor). A generation is a numbered snapshot of the group.
 */
@RecordBuilder
record GroupState(RecoveryContext context, GroupView group, Grant grant, WaitTimers timers)
        implements GroupStateBuilder.With {

    ApplicationView view() {
        return context.view();
    }

    /**
     * Returns the states of all the application's groups that have a grant, with this one's timers.
     */
    Stream<GroupState> allGroups() {
        return view().groups().stream()
                .filter(other -> other.grant().isPresent())
                .map(other -> new GroupState(context, other, other.grant().orElseThrow(), timers));
    }

    /** Returns the command that fails the application over to {@code member}, for a message. */
    String failoverCommand(ClusterName member) {
        return "portolan dr failover %s -n %s --to %s"
                .formatted(group.name().application(), group.name().namespace(), member);
    }

    /** Returns the primary's VolumeGroup, or empty if it has none or is unreachable. */
    Optional<VolumeGroup> primaryVolumeGroup() {
        return volumeGroupOn(grant.primary());
    }

    /** Returns the primary's VolumeGroup if its spec shows that it was promoted in this epoch. */
    Optional<VolumeGroup> promotedVolumeGroup() {
        return primaryVolumeGroup()
                .filter(volumeGroup ->
                        volumeGroup.spec().epoch().equals(grant.epoch())
                                && volumeGroup.spec().role() != VolumeGroup.Role.Candidate);
    }

    boolean isFirstEpoch() {
        return grant.epoch().equals(Epoch.NONE.next());
    }

    /**
     * Returns a decision to stop if the current primary could not be fenced after another grant.
     */
    Optional<GroupDecision> stopIfUnfenceable() {
        return group.lease()
                .flatMap(observed ->
                        FencingProof.obstacle(
                                this, observed.lease().entries(), grant.epoch().next()))
                .map(message -> unfenced(ProtectionPhase.FencingUnverified, message));
    }

    Optional<VolumeGroup> volumeGroupOn(ClusterName member) {
        return group.volumeGroupOn(member);
    }

    /**
     * Returns the primary's final snapshot generation, if it has stepped down in the current epoch.
     */
    Optional<Generation> finalGeneration() {
        return primaryVolumeGroup()
                .flatMap(volumeGroup -> volumeGroup.status().stepDown())
                .filter(stepDown -> stepDown.epoch().equals(grant.epoch()))
                .map(VolumeGroup.StepDown::generation);
    }

    /**
     * Returns the highest number of the current history that a member reports, and at least the
     * floor.
     */
    Generation newestGeneration() {
        return group.statuses()
                .filter(status -> GenerationLineage.contains(grant, status))
                .map(VolumeGroupStatus::generation)
                .reduce(grant.floor(), BinaryOperator.maxBy(Comparator.naturalOrder()));
    }

    /** Returns the primary's report that it no longer has the volume that it wrote. */
    Optional<Obstacle> lostVolume() {
        return group.obstacleOn(grant.primary()).filter(Obstacle::meansVolumeLost);
    }

    /**
     * Returns true if a member's newest generation is verified and belongs to the current history.
     */
    boolean hasUsableGeneration(ClusterName member) {
        return volumeGroupOn(member)
                .map(volumeGroup -> GenerationLineage.contains(grant, volumeGroup.status()))
                .orElse(false);
    }

    /**
     * Returns the age of a member's newest generation at {@code when}; effectively infinite if it
     * has none.
     */
    static Duration lagAt(VolumeGroup volumeGroup, Instant when) {
        return volumeGroup
                .status()
                .cutTime()
                .map(snapshotTime -> Duration.between(snapshotTime, when))
                .orElse(Duration.ofSeconds(Long.MAX_VALUE / 2));
    }

    /**
     * Returns the phase to report until the primary is writable, which depends on the grant's
     * cause.
     */
    ProtectionPhase transitionPhase() {
        return phaseOf(grant.cause());
    }

    private static ProtectionPhase phaseOf(GrantCause cause) {
        return switch (cause) {
            case GrantCause.First _,
                    GrantCause.FromBackup _,
                    GrantCause.Resync _,
                    GrantCause.Release _ ->
                    ProtectionPhase.Protecting;
            case GrantCause.Restore _ -> ProtectionPhase.Restoring;
            case GrantCause.Failover _ -> ProtectionPhase.FailingOver;
            case GrantCause.Relocate _ -> ProtectionPhase.Relocating;
            case GrantCause.Failback _, GrantCause.Return _, GrantCause.Reversal _ ->
                    ProtectionPhase.FailingBack;
        };
    }

    /** Returns a decision for when the primary of an older epoch may still write. */
    GroupDecision unfenced(ProtectionPhase phase, String reason) {
        return decision(phase, reason, false, false);
    }

    /**
     * Returns a decision for when only the primary may write, but it is not known to be writable.
     */
    GroupDecision fenced(ProtectionPhase phase, String reason) {
        return decision(phase, reason, false, true);
    }

    /** Returns a decision for when the primary is writable and all other members are fenced. */
    GroupDecision writable(ProtectionPhase phase, String reason) {
        return decision(phase, reason, true, true);
    }

    /**
     * Returns a decision that grants the next epoch to {@code primary}, which may be the current
     * primary.
     *
     * @param event makes the event from the description of the grant
     */
    GroupDecision raiseEpoch(
            ClusterName primary,
            Generation floor,
            GrantCause cause,
            Function<String, RecordEvent> event) {
        String reason = cause.describe(primary, floor);
        return unfenced(phaseOf(cause), reason)
                .prependEffects(
                        new ReplicationEffect.RaiseEpoch(
                                group.name(), grant.epoch(), primary, floor, cause),
                        event.apply(reason));
    }

    private GroupDecision decision(
            ProtectionPhase phase, String reason, boolean writable, boolean fenced) {
        return new GroupDecision(
                timers,
                List.of(),
                phase,
                reason,
                Optional.of(grant),
                writable,
                fenced,
                List.of(),
                "");
    }
}
