package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.util.Optional;

/**
 * Asks for a trial restore before an application is stopped: on the target of a planned move, and
 * on the primary for a Restore. The answer also proves that the member's agent is alive. Pure.
 */
public final class TrialRequest {
    private TrialRequest() {}

    /**
     * Returns the token for a member's spec, which differs for each operation and restore point;
     * empty for no trial.
     */
    static String tokenFor(ApplicationView view, Grant grant, ClusterName member) {
        Optional<RestorePoint> point = RollbackDecider.pendingPoint(view, grant);
        boolean asked =
                member.equals(grant.primary())
                        ? point.isPresent()
                        : RequestedMove.of(view)
                                .filter(move -> move.isPlanned() && move.target().equals(member))
                                .isPresent();
        if (!asked) {
            return "";
        }
        return view.runningOperation()
                .map(operation ->
                        operation.name()
                                + " of "
                                + operation.status().startTime().orElseThrow()
                                + point.map(chosen -> " to " + chosen.generation()).orElse(""))
                .orElse("failback from epoch " + grant.epoch());
    }

    /** Returns a member's answer to the current request, once it has given one. */
    public static Optional<VolumeGroup.TrialResult> answer(
            ApplicationView view, GroupView group, ClusterName member) {
        return group.grant()
                .map(grant -> tokenFor(view, grant, member))
                .filter(token -> !token.isEmpty())
                .flatMap(token ->
                        group.statusOn(member)
                                .map(VolumeGroupStatus::trial)
                                .filter(result -> result.token().equals(token)));
    }

    /** Returns true if a member has answered the current request, and found no failure. */
    static boolean hasPassed(GroupState state, ClusterName member) {
        return answer(state.view(), state.group(), member)
                .filter(result -> result.failure().isEmpty())
                .isPresent();
    }
}
