package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.recovery.GroupDecision.WaitTimers;
import dev.portolan.replication.recovery.ReplicationEffect.RecordEvent;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses the first primary of a volume group: the primary of the application's other groups, or
 * else the member cluster where the workload was placed. Pure.
 *
 * <p>The primary is the only member that may write the group's volumes. The choice is committed to
 * the Raft log as a grant with the first fencing token (epoch), or with the next one if the group
 * was protected before.
 */
final class InitialGrantDecider {
    private InitialGrantDecider() {}

    static GroupDecision decide(RecoveryContext context, GroupView group, WaitTimers timers) {
        if (group.claims().isEmpty()) {
            return waiting(
                    timers,
                    context.view()
                            .placedCluster()
                            .flatMap(context.view()::otherClaimsIn)
                            .orElse(
                                    "no claim of the workload matches the selector of group "
                                            + group.name().group()));
        }
        Optional<ClusterName> primary =
                context.primaryOfOtherGroups(group).or(context.view()::placedCluster);
        if (primary.isEmpty()) {
            return waiting(
                    timers,
                    "waiting for "
                            + context.application().spec().workload().name()
                            + " to be placed");
        }
        if (context.view().lacksVolumeApi(primary.get())) {
            return waiting(
                    timers,
                    primary.get()
                            + " has no volume agent (it does not serve VolumeGroup), so nothing is"
                            + " replicated; the workload stays with its data");
        }
        Optional<String> obstacle =
                context.view()
                        .placement()
                        .flatMap(InitialGrantDecider::runsInSeveralMembers)
                        .or(() ->
                                context.primaryOfOtherGroups(group).isEmpty()
                                        ? uncoveredData(context, group, primary.get())
                                        : Optional.empty());
        if (obstacle.isPresent()) {
            return waiting(timers, obstacle.get());
        }
        Optional<String> shared = sharedClaim(context.view());
        if (shared.isPresent() && hasSeveralRealPods(context.view())) {
            return waiting(
                    timers,
                    "several pods share the claim "
                            + shared.get()
                            + ", so nothing is replicated; use one replica, or a StatefulSet with"
                            + " volumeClaimTemplates");
        }
        if (!context.view().isReady(primary.get())) {
            return waiting(
                    timers,
                    "waiting for " + primary.get() + ", which runs the workload, to become ready");
        }
        return grant(group, primary.get(), timers);
    }

    private static GroupDecision grant(GroupView group, ClusterName primary, WaitTimers timers) {
        var cause = new GrantCause.First();
        return waiting(timers, cause.describe(primary, Generation.NONE))
                .prependEffects(
                        new ReplicationEffect.RaiseEpoch(
                                group.name(),
                                group.released().map(Grant::epoch).orElse(Epoch.NONE),
                                primary,
                                Generation.NONE,
                                cause),
                        RecordEvent.normal(
                                "PrimaryChosen",
                                "the primary of group " + group.name().group() + " is " + primary));
    }

    /** Describes data that the protection would leave out, or overwrite in a move. */
    private static Optional<String> uncoveredData(
            RecoveryContext context, GroupView group, ClusterName primary) {
        ApplicationView view = context.view();
        boolean mayHaveCopies =
                !context.application().spec().workload().isBuiltIn()
                        && context.policy().externalStorage().isEmpty();
        return view.placement()
                .flatMap(placement -> claimLeftBehind(placement, primary, view.members()))
                .or(() -> view.otherClaimsIn(primary))
                .or(view::tooManyPods)
                .or(() ->
                        claimOfAnotherCopy(group, primary, view.members())
                                .filter(_ -> mayHaveCopies));
    }

    private static Optional<String> runsInSeveralMembers(Placement placement) {
        long members =
                placement.spec().clusters().stream().filter(share -> share.replicas() > 0).count();
        return members > 1
                ? Optional.of(
                        "the workload has volumes on "
                                + members
                                + " members, but protection needs a single primary; scale it down"
                                + " to one member")
                : Optional.empty();
    }

    /**
     * Describes a claim of a divided StatefulSet's stopped pod in another member. That pod would
     * return in the primary with an empty claim, which a move would copy over its data.
     */
    static Optional<String> claimLeftBehind(
            Placement placement, ClusterName primary, Map<ClusterName, MemberCluster> members) {
        Map<ClusterName, Long> starts = placement.spec().ordinals();
        Pattern ofPod =
                Pattern.compile(
                        ".+-" + Pattern.quote(placement.spec().workload().name()) + "-[0-9]+");
        return starts.entrySet().stream()
                .filter(start -> !start.getValue().equals(starts.get(primary)))
                .flatMap(start -> Stream.ofNullable(members.get(start.getKey())))
                .flatMap(member ->
                        member.status().claimsIn(placement.namespace()).stream()
                                .filter(
                                        ofPod.asMatchPredicate()
                                                .or(MemberCluster.Status.UNLISTED::equals))
                                .map(claim ->
                                        "%s has the claim %s of a stopped pod, which a move would overwrite; save its data, and delete it"
                                                .formatted(member.name(), claim)))
                .findFirst();
    }

    /**
     * Describes a claim of a never protected group in another member. An operator's policy
     * duplicates its objects, and each copy of a custom workload has data of its own.
     */
    static Optional<String> claimOfAnotherCopy(
            GroupView group, ClusterName primary, Map<ClusterName, MemberCluster> members) {
        return members.values().stream()
                .filter(member -> group.released().isEmpty() && !member.name().equals(primary))
                .flatMap(member -> claimOfGroupIn(member, group).stream())
                .sorted()
                .findFirst();
    }

    private static Optional<String> claimOfGroupIn(MemberCluster member, GroupView group) {
        List<String> bound = member.status().claimsIn(group.name().namespace());
        if (bound.contains(MemberCluster.Status.UNLISTED)) {
            return Optional.of(
                    member.name()
                            + " has too many claims to list, so a move could overwrite the data of"
                            + " another copy; delete unused claims there");
        }
        return group.claims().stream()
                .map(VolumeGroup.ClaimStorage::claim)
                .filter(bound::contains)
                .findFirst()
                .map(claim ->
                        "%s also has the claim %s, which a move would overwrite; save its data, and delete it"
                                .formatted(member.name(), claim));
    }

    private static Optional<String> sharedClaim(ApplicationView view) {
        return view.groups().stream()
                .flatMap(group -> group.claims().stream())
                .filter(claim -> claim.source() != VolumeGroup.ClaimSource.Template)
                .map(VolumeGroup.ClaimStorage::claim)
                .findFirst();
    }

    /**
     * One node hosts a group, so pods on other nodes would never pass their gate. Simulated pods
     * have none.
     */
    private static boolean hasSeveralRealPods(ApplicationView view) {
        return view.placement().stream()
                .flatMap(placement -> placement.spec().clusters().stream())
                .filter(share -> share.replicas() > 1)
                .map(share -> view.members().get(share.cluster()))
                .anyMatch(member -> member != null && !member.spec().volumeGateImage().isEmpty());
    }

    private static GroupDecision waiting(WaitTimers timers, String reason) {
        return new GroupDecision(
                timers,
                List.of(),
                ProtectionPhase.Protecting,
                reason,
                Optional.empty(),
                false,
                false,
                List.of(),
                "");
    }
}
