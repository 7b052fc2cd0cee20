package dev.portolan.replication.lifecycle;

import static dev.portolan.model.volume.ProtectedApplication.Status.STALE_VOLUMES;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.recovery.ProtectionPhase;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a new ProtectedApplication from mixing up old and current data. Grants stay in the log when
 * their application is deleted, and claims stay on former primaries. If the workload is not where
 * an earlier application of this name had its last primary, only a person can tell which volumes
 * are current. Pure.
 */
public final class StaleVolumeCheck {

    private StaleVolumeCheck() {}

    /**
     * Returns the status with which protection stays on hold, or empty if it may go on.
     *
     * @param isNew whether the controller sees this object for the first time
     */
    public static Optional<ProtectedApplication.Status> hold(
            ApplicationView view, boolean isNew, Instant now) {
        ProtectedApplication.Status status = view.application().status();

        boolean inheritsGrants = (isNew || isOnHold(status)) && status.primary().isEmpty();
        return view.groups().stream()
                .flatMap(group ->
                        (inheritsGrants ? inheritedGrant(view, group) : Optional.<String>empty())
                                .or(() -> claimsOnLastPrimary(view, group)).stream())
                .findFirst()
                .map(message ->
                        status.withPhase(ProtectionPhase.Protecting.name(), message)
                                .withConditions(
                                        Condition.of(
                                                        ProtectedApplication.Status.PROTECTED,
                                                        false,
                                                        STALE_VOLUMES,
                                                        message,
                                                        now)
                                                .mergeInto(status.conditions())));
    }

    public static boolean isOnHold(ProtectedApplication.Status status) {
        return status.hasReason(STALE_VOLUMES);
    }

    /** Finds a grant that was never released, because the finalizer was removed by hand. */
    private static Optional<String> inheritedGrant(ApplicationView view, GroupView group) {
        return group.grant()
                .map(Grant::primary)
                .filter(primary -> !view.placedCluster().equals(Optional.of(primary)))
                .map(primary ->
                        "an earlier application of this name left "
                                + primary
                                + " as primary, but the workload is not placed there; place it"
                                + " there to resume, or delete this object to drop the old"
                                + " replicas");
    }

    private static Optional<String> claimsOnLastPrimary(ApplicationView view, GroupView group) {
        return group.released()
                .map(Grant::primary)
                // A pod that returns after a scale-down starts from whatever claim its member has.
                .filter(_ -> !group.name().belongsToFurtherPod())
                .filter(last ->
                        view.placedCluster().filter(placed -> !placed.equals(last)).isPresent())
                .filter(last -> holdsClaims(view, group, last))
                .map(last ->
                        "the workload is placed on "
                                + view.placedCluster().orElseThrow()
                                + ", but an earlier application of this name last wrote its claims"
                                + " on "
                                + last
                                + "; to go on from those, delete the workload, delete its claims in"
                                + " every other member, and apply it again; if they are obsolete,"
                                + " delete them instead");
    }

    /** Returns the members other than the primary that hold claims of the application. */
    public static List<ClusterName> membersWithStaleClaims(ApplicationView view) {
        return view.members().keySet().stream()
                .filter(member -> !view.isGrantedTo(member))
                // The source of an unfinished move has the newest writes.
                .filter(member ->
                        !view.application().status().primary().equals(Optional.of(member)))
                .filter(member ->
                        view.groups().stream()
                                .anyMatch(group ->
                                        group.grant().isPresent()
                                                && holdsClaims(view, group, member)))
                .sorted()
                .toList();
    }

    private static boolean holdsClaims(ApplicationView view, GroupView group, ClusterName member) {
        MemberCluster cluster = view.members().get(member);
        return cluster != null
                && group.claims().stream()
                        .map(VolumeGroup.ClaimStorage::claim)
                        .anyMatch(
                                cluster.status().claimsIn(view.application().namespace())
                                        ::contains);
    }
}
