package dev.portolan.replication.lifecycle;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.recovery.FallbackDecider;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether the protection of a deleted application can end. Ending it removes the gate and
 * the fence from every member, so the workload must be running on the primary's complete volumes,
 * and nowhere else. Pure.
 */
public final class ReleaseCheck {
    private ReleaseCheck() {}

    /**
     * Returns the reason to wait, or empty if protection can end now.
     *
     * @param runningOn the reachable members that still have the workload with at least one replica
     * @param workloadExists false if the workload was deleted too, so that no move can complete
     */
    public static Optional<String> reasonToWait(
            ApplicationView view, Set<ClusterName> runningOn, boolean workloadExists) {
        for (GroupView group : view.groups()) {
            if (isBehindMembers(group)) {
                return Optional.of(
                        "the control cluster has yet to learn the last primary from the members");
            }
            Optional<ClusterName> primary =
                    group.grant().map(Grant::primary).filter(view.members()::containsKey);
            if (primary.isEmpty() || hasNothingToRestore(view, group)) {
                continue;
            }
            if (!group.reachable().contains(primary.get())) {
                return Optional.of(
                        "the primary "
                                + primary.get()
                                + " is unreachable; wait for it, fail over, or delete its"
                                + " MemberCluster if it is permanently lost");
            }
            if (workloadExists && isMoving(view, group, primary.get())) {
                return Optional.of("the primary is moving, and its volumes may be half restored");
            }
            Optional<ClusterName> other =
                    runningOn.stream()
                            .filter(member -> !member.equals(primary.get()))
                            .sorted()
                            .findFirst();
            if (other.isPresent()) {
                return Optional.of(
                        "the workload has not left " + other.get() + ", whose volumes are stale");
            }
        }
        return Optional.empty();
    }

    /**
     * Returns true if the application's primary has yet to restore a group whose pod a scale-down
     * has removed. The group stays, so that a returning pod does not start on a partial volume.
     */
    public static boolean awaitsRestore(ApplicationView view, GroupView surplus) {
        return surplus.grant()
                .filter(grant ->
                        view.isGrantedTo(grant.primary()) && !grant.floor().equals(Generation.NONE))
                .filter(grant ->
                        surplus.primaryStatus()
                                .filter(primary -> primary.host().writer().equals(grant.epoch()))
                                .isEmpty())
                .isPresent();
    }

    /** Such a move never ends, and has changed no volume. */
    private static boolean hasNothingToRestore(ApplicationView view, GroupView group) {
        return FallbackDecider.damage(group).isPresent()
                && group.reachable().containsAll(view.members().keySet())
                && group.statuses().allMatch(status -> status.cutTime().isEmpty());
    }

    private static boolean isBehindMembers(GroupView group) {
        return group.grant()
                .filter(Grant::isRestored)
                .filter(grant ->
                        group.volumeGroups().values().stream()
                                .anyMatch(
                                        found -> found.spec().epoch().compareTo(grant.epoch()) > 0))
                .isPresent();
    }

    private static boolean isMoving(ApplicationView view, GroupView group, ClusterName primary) {
        ProtectedApplication.Status status = view.application().status();
        VolumeGroup volumeGroup = group.volumeGroups().get(primary);
        boolean steppingDown =
                volumeGroup != null && volumeGroup.spec().role() == VolumeGroup.Role.Secondary;
        // Placement follows the primary only once the status names one.
        boolean elsewhere =
                status.primary().isPresent()
                        && Stream.concat(status.primary().stream(), view.placedCluster().stream())
                                .anyMatch(member -> !member.equals(primary));
        return status.recovery().isPresent() || steppingDown || elsewhere;
    }
}
