package dev.portolan.replication.recovery;

import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides what follows when a primary's claim has another volume than the one that it wrote. An
 * empty volume is filled with the newest snapshot, as in a Restore. Any other may be a person's own
 * recovery, so the status asks. Pure.
 */
final class LostVolumeDecider {
    private LostVolumeDecider() {}

    static GroupDecision decide(GroupState state, Obstacle lost, VolumeGroupSpecs specs) {
        Grant grant = state.grant();
        String problem = "on " + grant.primary() + ", " + lost.message();
        Optional<RestorePoint> newest = newestPoint(state);
        if (lost.reason() == Obstacle.Reason.VolumeEmpty
                && newest.isPresent()
                && state.view().runningOperation().isEmpty()) {
            RestorePoint point = newest.get();
            return state.raiseEpoch(
                    grant.primary(),
                    point.generation(),
                    new GrantCause.Restore(point),
                    _ ->
                            RecordEvent.warning(
                                    "VolumeRestored",
                                    "%s; restoring generation %s of %s into it"
                                            .formatted(problem, point.generation(), point.time())));
        }
        GroupName group = grant.group();
        String application = group.application() + " -n " + group.namespace();
        String remedy =
                newest.map(_ ->
                                "to restore the newest snapshot, run: portolan dr restore "
                                        + application
                                        + " --latest")
                        .orElse(
                                "to start from a replica, run: portolan dr failover "
                                        + application);
        List<ReplicationEffect> effects = new ArrayList<>(specs.updateSecondaries());
        specs.updatePrimaryIfChanged(grant.primary()).ifPresent(effects::add);
        return state.fenced(
                        ProtectionPhase.VolumeLost,
                        problem
                                + ", so no pod starts and the snapshots are kept; "
                                + remedy
                                + "; to go on with the new volume, delete the ProtectedApplication"
                                + " and create it again")
                .prependEffects(effects);
    }

    /** Returns the primary's newest generation, unless a replica has a newer one. */
    private static Optional<RestorePoint> newestPoint(GroupState state) {
        return state.group()
                .primaryStatus()
                .filter(VolumeGroupStatus::verified)
                .flatMap(primary -> primary.retained().points().stream().findFirst())
                .filter(point ->
                        state.group()
                                .statuses()
                                .filter(copy -> GenerationLineage.contains(state.grant(), copy))
                                .allMatch(copy ->
                                        copy.generation().compareTo(point.generation()) <= 0));
    }
}
