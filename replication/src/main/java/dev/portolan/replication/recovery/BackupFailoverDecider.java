package dev.portolan.replication.recovery;

import com.google.common.collect.Comparators;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;

import java.util.Optional;

/**
 * Decides a failover to a backup, for which no member needs a copy. The new primary gets a {@link
 * GrantCause.Restore} grant, and downloads the backup once the old one is fenced. Pure.
 */
final class BackupFailoverDecider {
    private BackupFailoverDecider() {}

    /**
     * Returns the grant that a running Failover from a backup asks for, or the reason why it must
     * wait.
     */
    static Optional<GroupDecision> decideIfRequested(GroupState state) {
        return RollbackDecider.pendingPoint(
                        state.view(), state.grant(), RecoveryOperation.Type.Failover)
                .map(point ->
                        state.stopIfUnfenceable()
                                .orElseGet(() -> {

                                    // The numbers go on after all that the members and the bucket
                                    // know.
                                    Generation floor =
                                            Comparators.max(
                                                    state.newestGeneration(), point.generation());
                                    return state.raiseEpoch(
                                            point.source().orElseThrow().member(),
                                            floor,
                                            new GrantCause.Restore(point),
                                            reason ->
                                                    RecordEvent.warning("FailoverStarted", reason));
                                }));
    }

    /**
     * Keeps another cluster that has joined under the primary's name from starting the application
     * on empty volumes.
     */
    static Optional<GroupDecision> holdIfPrimaryReplaced(GroupState state) {
        ClusterName primary = state.grant().primary();
        if (!state.view().replacesPrimary(primary)
                || state.context().application().status().recovery().isPresent()
                || state.primaryVolumeGroup().isPresent()) {
            return Optional.empty();
        }
        String failover =
                "portolan dr failover "
                        + state.group().name().application()
                        + " -n "
                        + state.group().name().namespace();
        return FailoverDecider.decideIfPrimaryLost(state)
                .or(() ->
                        Optional.of(
                                state.fenced(
                                        ProtectionPhase.VolumeLost,
                                        "%s is now another cluster than the one with the volumes, so no pod starts; to start from a replica, run: %s; to start from a backup, add: --from-backup --to %s"
                                                .formatted(primary, failover, primary))));
    }
}
