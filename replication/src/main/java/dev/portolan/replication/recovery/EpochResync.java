package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.Spec;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Resynchronizes a volume group's epoch with the member clusters after the control cluster was
 * restored from a backup. The epoch is the fencing token of a grant, the log entry that makes one
 * member the group's writer (primary).
 *
 * <p>The primary may have changed since the backup. Agents reject epochs below the highest they
 * have seen, and an epoch must never have two primaries. No lease is therefore issued until every
 * member has been queried and the Raft log has reached the members' epoch. Pure.
 */
final class EpochResync {
    private EpochResync() {}

    /**
     * Returns the next resynchronization step, or empty if the log is up to date. Backups contain
     * no Leases, so a Lease shows that all members were queried. A request of the lost control
     * cluster may arrive later than that, so a restored grant can still be overtaken.
     */
    static Optional<GroupDecision> decideIfBehind(GroupState state) {
        Grant grant = state.grant();
        boolean hasLease = state.group().lease().isPresent();
        if (hasLease && !grant.isRestored()) {
            return Optional.empty();
        }
        Optional<ClusterName> unreachable =
                !hasLease && grant.isRestored() ? firstUnreachableMember(state) : Optional.empty();
        if (unreachable.isPresent()) {
            return Optional.of(
                    state.unfenced(
                            state.transitionPhase(),
                            "the control cluster was restored from a backup: waiting for "
                                    + unreachable.get()
                                    + " to report the last primary; if that member is permanently"
                                    + " lost or forges its report, delete its MemberCluster"));
        }
        Optional<Spec> newestSpec =
                state.group().volumeGroups().values().stream()
                        .map(VolumeGroup::spec)
                        .max(Comparator.comparing(Spec::epoch))
                        .filter(newest -> newest.epoch().compareTo(grant.epoch()) > 0);
        Epoch highestSeen =
                state.group()
                        .statuses()
                        .map(VolumeGroupStatus::epochSeen)
                        .max(Comparator.naturalOrder())
                        .orElse(Epoch.NONE);
        if (newestSpec.isPresent()) {
            return newestSpec.map(newest -> reissueGrant(state, newest));
        }
        return highestSeen.compareTo(grant.epoch()) > 0
                ? awaitWitness(state).or(() -> Optional.of(keepPrimary(state, highestSeen)))
                : yieldFirstGrant(state);
    }

    /**
     * Returns the group to the member that a lost state has granted the same epoch. The next epoch
     * makes that member's lease one that must end before any promotion.
     */
    private static Optional<GroupDecision> yieldFirstGrant(GroupState state) {
        Grant grant = state.grant();
        return state.group().volumeGroups().values().stream()
                .map(VolumeGroup::spec)
                .filter(spec ->
                        grant.cause().original() instanceof GrantCause.First
                                && spec.epoch().equals(grant.epoch()))
                .flatMap(spec -> spec.primary().stream())
                .filter(primary -> !primary.equals(grant.primary()))
                .min(Comparator.naturalOrder())
                .map(primary ->
                        raiseEpochTo(
                                state, grant.epoch().next(), primary, state.newestGeneration()));
    }

    private static Optional<ClusterName> firstUnreachableMember(GroupState state) {
        return state.view().members().keySet().stream()
                .filter(member -> !state.group().reachable().contains(member))
                .min(Comparator.naturalOrder());
    }

    /**
     * An agent learns of a later epoch from its witnesses, and each of them may be that epoch's
     * primary.
     */
    private static Optional<GroupDecision> awaitWitness(GroupState state) {
        return state.group().volumeGroups().values().stream()
                .flatMap(volumeGroup -> volumeGroup.spec().lease().stream())
                .flatMap(terms -> terms.witnesses().stream())
                .map(VolumeGroup.Target::member)
                .filter(witness -> !state.group().reachable().contains(witness))
                .min(Comparator.naturalOrder())
                .map(witness ->
                        state.unfenced(
                                ProtectionPhase.Fenced,
                                witness
                                        + " may have taken over, and have newer writes; join it"
                                        + " again. If it is lost for good, delete this"
                                        + " ProtectedApplication and apply it again"));
    }

    /** Reissues the grant described by the newest VolumeGroup spec on any member. */
    private static GroupDecision reissueGrant(GroupState state, Spec newestSpec) {
        return raiseEpochTo(
                state,
                newestSpec.epoch(),
                newestSpec.primary().orElse(state.grant().primary()),
                newestSpec.promote().orElse(Generation.NONE));
    }

    /**
     * Keeps the current primary after an agent has seen an epoch that no VolumeGroup spec assigns.
     * That epoch may have had another primary, so it is skipped.
     */
    private static GroupDecision keepPrimary(GroupState state, Epoch highestSeen) {
        Grant grant = state.grant();
        Generation newest =
                state.primaryVolumeGroup()
                        .map(volumeGroup -> volumeGroup.status().generation())
                        .filter(generation -> generation.compareTo(grant.floor()) > 0)
                        .orElse(grant.floor());
        return raiseEpochTo(state, highestSeen.next(), grant.primary(), newest);
    }

    /**
     * Returns one grant for each missing epoch, because a log entry raises the epoch only by one.
     *
     * @param floor the snapshot from which the primary starts
     */
    private static GroupDecision raiseEpochTo(
            GroupState state, Epoch targetEpoch, ClusterName primary, Generation floor) {
        var cause = new GrantCause.Resync(targetEpoch);
        String reason = cause.describe(primary, floor);
        Grant grant = state.grant();
        List<ReplicationEffect> effects = new ArrayList<>();
        for (Epoch epoch = grant.epoch(); epoch.compareTo(targetEpoch) < 0; epoch = epoch.next()) {
            effects.add(
                    new ReplicationEffect.RaiseEpoch(grant.group(), epoch, primary, floor, cause));
        }
        effects.add(RecordEvent.normal("WriterFoundAgain", reason));
        return state.unfenced(state.transitionPhase(), reason).prependEffects(effects);
    }
}
