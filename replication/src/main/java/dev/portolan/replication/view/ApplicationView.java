package dev.portolan.replication.view;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.volume.BackupRule;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.VolumeBackup;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.lease.VolumeLease;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An immutable view of one protected application: the complete input of one reconciliation.
 *
 * @param policy the referenced ReplicationPolicy, or empty if it does not exist
 * @param placement the workload's placement, or empty if it has not been placed
 * @param verdicts the scheduler's verdict on each cluster; empty if no placement policy selects the
 *     workload
 * @param members all member clusters, by name
 * @param attestedStopped the former primary that, as a person has attested, no longer writes
 * @param operations the application's unfinished moves and restores, oldest first, without drills
 * @param discards its unfinished operations of the type Discard
 * @param cohort while the primary is not ready: the applications of this namespace that fail over
 *     from it automatically, or have done so
 * @param retained while a Restore asks for them: the retained copies of this namespace
 * @param otherClaims see {@link #otherClaimsIn}
 * @param copyChecks the checks of the copies, for the ready members that could take over
 * @param control the state of the control cluster; in a pause, only requested moves begin
 * @param hookPermission the members that may get the application's current hooks
 */
public record ApplicationView(
        ProtectedApplication application,
        Optional<ReplicationPolicy> policy,
        Optional<Placement> placement,
        Map<ClusterName, PlacementVerdict> verdicts,
        Map<ClusterName, MemberCluster> members,
        List<GroupView> groups,
        Optional<ClusterName> attestedStopped,
        List<RecoveryOperation> operations,
        List<ProtectedApplication> cohort,
        List<RetainedCopy> retained,
        Map<ClusterName, String> otherClaims,
        Map<ClusterName, CopyCheck> copyChecks,
        PlacePermission hookPermission,
        BackupView backups,
        List<RecoveryOperation> discards,
        FederationKey signer,
        ControlState control) {
    public ApplicationView {
        verdicts = ImmutableCopy.of(verdicts);
        members = PersistentMap.copyOf(members);
        groups = List.copyOf(groups);
        operations = List.copyOf(operations);
        discards = List.copyOf(discards);
        cohort = List.copyOf(cohort);
        retained = List.copyOf(retained);
        otherClaims = ImmutableCopy.of(otherClaims);
        copyChecks = ImmutableCopy.of(copyChecks);
    }

    /**
     * The observed state of one volume group: claims that are snapshotted together.
     *
     * @param claims the group's claims, with federation-level storage class names
     * @param grant the member that may write (primary) and its fencing token (epoch), from a
     *     linearizable read that began after the members had responded
     * @param reachable the members that responded to the request for their VolumeGroup
     * @param volumeGroups the VolumeGroup object of each reachable member that has one
     * @param released the last grant of an earlier application of this name, if there has been no
     *     grant since
     */
    public record GroupView(
            GroupName name,
            List<ClaimStorage> claims,
            Optional<Grant> grant,
            Optional<ObservedLease> lease,
            Set<ClusterName> reachable,
            Map<ClusterName, VolumeGroup> volumeGroups,
            Optional<Grant> released) {
        public GroupView {
            claims = List.copyOf(claims);
            reachable = ImmutableCopy.of(reachable);
            volumeGroups = ImmutableCopy.of(volumeGroups);
        }

        /** Creates the view from the group's latest grant, which may be a released one. */
        public GroupView(
                GroupName name,
                List<ClaimStorage> claims,
                Optional<Grant> latest,
                Optional<ObservedLease> lease,
                Set<ClusterName> reachable,
                Map<ClusterName, VolumeGroup> volumeGroups) {
            this(
                    name,
                    claims,
                    latest.filter(grant -> !grant.isReleased()),
                    lease,
                    reachable,
                    volumeGroups,
                    latest.filter(Grant::isReleased));
        }

        /** Returns the report of the granted primary, if it is reachable. */
        public Optional<VolumeGroupStatus> primaryStatus() {
            return grant.map(Grant::primary).flatMap(this::statusOn);
        }

        public Optional<VolumeGroup> volumeGroupOn(ClusterName member) {
            return Optional.ofNullable(volumeGroups.get(member));
        }

        public Optional<VolumeGroupStatus> statusOn(ClusterName member) {
            return volumeGroupOn(member).map(VolumeGroup::status);
        }

        /** Returns a member's VolumeGroup if its agent has reported in the granted epoch. */
        public Optional<VolumeGroup> confirmedOn(ClusterName member) {
            return grant.flatMap(current ->
                    volumeGroupOn(member)
                            .filter(found -> found.status().epochSeen().equals(current.epoch())));
        }

        public Stream<VolumeGroupStatus> statuses() {
            return volumeGroups.values().stream().map(VolumeGroup::status);
        }

        /** Returns the primary's generations, and the older ones that only a replica has. */
        private List<RestorePoint> restorePoints() {
            if (primaryStatus().isEmpty()) {
                return List.of();
            }
            var points = new TreeMap<Generation, RestorePoint>(Comparator.reverseOrder());
            primaryStatus().get().retained().points().stream()
                    .filter(point -> point.source().isEmpty())
                    .forEach(point -> points.putIfAbsent(point.generation(), point));
            // A newer one is only missing from the primary's last report.
            Generation newest =
                    points.isEmpty() ? new Generation(Long.MAX_VALUE) : points.firstKey();
            new TreeMap<>(volumeGroups)
                    .forEach((member, replica) -> {
                        VolumeGroupStatus status = replica.status();
                        if (status.epochSeen().equals(grant.orElseThrow().epoch())
                                && status.host().writer().equals(Epoch.NONE)
                                && !member.equals(grant.orElseThrow().primary())) {
                            var source = new RestorePoint.Source(member, name.toString(), "");
                            status.retained().points().stream()
                                    .filter(point -> point.generation().compareTo(newest) < 0)
                                    .forEach(point ->
                                            points.putIfAbsent(
                                                    point.generation(), point.heldBy(source)));
                        }
                    });
            return List.copyOf(points.values());
        }

        /** Returns the obstacle that a member reports in the current epoch. */
        public Optional<Obstacle> obstacleOn(ClusterName member) {
            return confirmedOn(member).flatMap(found -> found.status().obstacle());
        }
    }

    /** A lease and the revision at which it was read. */
    public record ObservedLease(VolumeLease lease, Revision revision) {}

    /**
     * Returns the cluster that runs the workload. There is only one writer, so the cluster with the
     * most replicas wins; ties are broken by name.
     */
    public Optional<ClusterName> placedCluster() {
        return placement.stream()
                .flatMap(placed -> placed.spec().clusters().stream())
                .filter(share -> share.replicas() > 0)
                .min(
                        Comparator.comparingInt((ClusterReplicas share) -> -share.replicas())
                                .thenComparing(ClusterReplicas::cluster))
                .map(ClusterReplicas::cluster);
    }

    public Optional<RecoveryOperation> runningOperation() {
        return running(operations);
    }

    static Optional<RecoveryOperation> running(List<RecoveryOperation> operations) {
        return operations.stream()
                .filter(operation -> operation.status().phase() == RecoveryOperation.Phase.Running)
                .findFirst();
    }

    public Stream<Grant> grants() {
        return groups.stream().flatMap(group -> group.grant().stream());
    }

    /** Returns the epoch of each group that has a grant, by the group's name. */
    public Map<String, Epoch> grantedEpochs() {
        return grants().collect(Collectors.toMap(grant -> grant.group().group(), Grant::epoch));
    }

    /**
     * Returns the VolumeGroups whose agents have accepted the role Primary in the current epoch. A
     * spec that its member has changed to name another primary does not count.
     */
    public List<VolumeGroup> promotedVolumeGroups() {
        return groups.stream()
                .flatMap(group -> group.grant().flatMap(grant -> promoted(group, grant)).stream())
                .toList();
    }

    private static Optional<VolumeGroup> promoted(GroupView group, Grant grant) {
        return group.confirmedOn(grant.primary())
                .filter(found ->
                        found.spec().role() == VolumeGroup.Role.Primary
                                && found.spec().primary().equals(Optional.of(grant.primary())));
    }

    /** Describes the excess if a StatefulSet has pods that get no volume group. */
    public Optional<String> tooManyPods() {
        return placement
                .map(placed -> placed.spec().replicas())
                .filter(pods ->
                        pods > application.maxPods()
                                && groups.stream()
                                        .anyMatch(group -> group.name().belongsToFurtherPod()))
                .map(pods ->
                        "the workload has %d pods, and at most %d can be protected; scale it down"
                                .formatted(pods, application.maxPods()));
    }

    /**
     * Returns the reason why the pods in a member would not mount the claims of the groups behind a
     * gate.
     */
    public Optional<String> otherClaimsIn(ClusterName member) {
        return Optional.ofNullable(otherClaims.get(member));
    }

    /**
     * Returns the reason why not even a requested move may go to a member. Once a group is granted
     * to it, the others must follow.
     */
    public Optional<String> vetoOfMoveTo(ClusterName member) {
        return otherClaimsIn(member).filter(_ -> !isGrantedTo(member));
    }

    /** Returns true if the member is the granted primary of at least one group. */
    public boolean isGrantedTo(ClusterName member) {
        return grants().anyMatch(grant -> grant.primary().equals(member));
    }

    /** Returns the generations that the members report, by the group's name and newest first. */
    public Map<String, List<RestorePoint>> restorePoints() {
        return groups.stream()
                .collect(Collectors.toMap(group -> group.name().group(), GroupView::restorePoints));
    }

    /** Returns the generations among which a Restore chooses, in the same form. */
    public Map<String, List<RestorePoint>> restorePoints(
            RestorePoint.Choice choice, ClusterName target) {
        if (choice.backupOf().isPresent()) {
            return VolumeBackup.pointsFor(
                    backups.catalog(),
                    choice.location()
                            .or(() ->
                                    policy.flatMap(found -> found.spec().backup())
                                            .map(BackupRule::location))
                            .orElse(""),
                    choice.backupOf().get(),
                    grantedEpochs().keySet(),
                    target);
        }
        return choice.retainedFrom()
                .map(former ->
                        RetainedCopy.pointsFor(
                                retained.stream()
                                        .filter(copy ->
                                                copy.belongsTo(application.namespace(), former)
                                                        && isReady(copy.status().member()))
                                        .toList(),
                                grantedEpochs().keySet()))
                .orElseGet(this::restorePoints);
    }

    /** Returns the first obstacle that a member reports for any group. */
    public Optional<Obstacle> obstacleOn(ClusterName member) {
        return groups.stream().flatMap(group -> group.obstacleOn(member).stream()).findFirst();
    }

    /**
     * Returns the reason why the workload must not move to a member by itself: the member is
     * drained, tainted or left out by the policy, its author may no longer use it, or it would not
     * get the workload. A move that has begun goes on.
     */
    public Optional<String> barrierTo(ClusterName member) {
        if (isGrantedTo(member) || application.status().primary().equals(Optional.of(member))) {
            return Optional.empty();
        }
        return placementBarrierTo(member)
                .or(() -> otherClaimsIn(member))
                .or(() -> workloadDenialIn(member));
    }

    /**
     * Returns the scheduler's objection. Without a present or former policy, nothing permits any
     * member.
     */
    public Optional<String> placementBarrierTo(ClusterName member) {
        return verdicts.isEmpty()
                ? Optional.of("the workload is gone, or no policy places it")
                : Optional.ofNullable(verdicts.get(member))
                        .filter(PlacementVerdict::isBarred)
                        .map(PlacementVerdict::reason);
    }

    /** Returns the reason why a member would not get a copy of the workload. */
    public Optional<String> workloadDenialIn(ClusterName member) {
        return denialIn(member).filter(CopyDenial::isOfWorkload).map(CopyDenial::reason);
    }

    /**
     * Returns true if a move to a member must not begin yet, because its copies are being checked.
     */
    public boolean awaitsCopyCheck(ClusterName member) {
        return !isGrantedTo(member)
                && Optional.ofNullable(copyChecks.get(member))
                        .filter(CopyCheck::isRunning)
                        .isPresent();
    }

    private Optional<CopyDenial> denialIn(ClusterName member) {
        return Optional.ofNullable(copyChecks.get(member)).flatMap(CopyCheck::denial);
    }

    /**
     * Returns the reason why the scheduler would not start all pods in a member, once the volumes
     * are there. Readiness is left to {@link #isReady}, which is more current.
     */
    public Optional<String> reasonNotToRunOn(ClusterName member) {
        int pods = placement.map(placed -> placed.spec().replicas()).orElse(0);
        return Optional.ofNullable(verdicts.get(member))
                .flatMap(verdict -> reasonNotToRun(verdict, pods))
                .or(() -> otherClaimsIn(member))
                .or(() -> denialIn(member).map(CopyDenial::reason))
                .or(() -> workloadDenialIn(member))
                .map(reason -> member + " could not run the workload: " + reason);
    }

    private static Optional<String> reasonNotToRun(PlacementVerdict verdict, int pods) {
        if (verdict.replicas() >= pods || verdict.refusedBy().equals(PlacementVerdict.NOT_READY)) {
            return Optional.empty();
        }
        if (!verdict.allowsWithData()) {
            return Optional.of(verdict.reason());
        }
        return verdict.fits()
                .filter(fits -> verdict.replicas() == 0 && fits < pods)
                .map(fits -> "it has room for " + fits + " of " + MessageText.count(pods, "pod"));
    }

    /** Returns the identity of the cluster that a member is now; empty if it is unknown. */
    public String clusterIdOf(ClusterName member) {
        MemberCluster cluster = members.get(member);
        return cluster == null ? "" : cluster.status().clusterId();
    }

    /** Returns true if a member has the name of the last primary, but is another cluster. */
    public boolean replacesPrimary(ClusterName member) {
        ProtectedApplication.Status status = application.status();
        return status.primary().equals(Optional.of(member))
                && !status.primaryClusterId().isEmpty()
                && !clusterIdOf(member).isEmpty()
                && !clusterIdOf(member).equals(status.primaryClusterId());
    }

    public boolean isReady(ClusterName member) {
        MemberCluster cluster = members.get(member);
        return cluster != null && cluster.isReady();
    }

    /**
     * Returns true if the member has reported its APIs, and the volume agent's is not among them.
     */
    public boolean lacksVolumeApi(ClusterName member) {
        MemberCluster cluster = members.get(member);
        return cluster != null && cluster.lacksApi(VolumeGroup.API);
    }
}
