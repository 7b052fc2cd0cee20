package dev.portolan.propagation.apply;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.StatefulSetOrdinals;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Paces the move of a workload between member clusters. The source scales down only as replicas
 * become ready elsewhere, so the total stays at the requested count. Pure.
 */
public final class WorkloadMoveRule {
    private WorkloadMoveRule() {}

    /**
     * Returns the number of replicas that a member should run now. This exceeds its share, the
     * number that the scheduler has assigned to it, while the replicas of other members are not
     * ready. A workload that writes to volumes drops to its share immediately, because it must not
     * run alongside its replacement. So does a copy without a ready pod after a scale-down.
     *
     * @param copies the current counts in each Ready member
     */
    public static int replicasToRun(
            DesiredObject desired,
            ClusterName member,
            Map<ClusterName, MemberReplicaCounts> copies) {
        int share = desired.shares().getOrDefault(member, 0);
        MemberReplicaCounts own = copies.getOrDefault(member, new MemberReplicaCounts(0, 0));
        int current = own.replicas();
        if (current <= share
                || desired.hasSingleWriter()
                || desired.limits().preemptedOn().contains(member)
                || (desired.limits().scaledDownOn().contains(member) && own.servesNothing())) {
            return share;
        }
        int total = desired.shares().values().stream().mapToInt(Integer::intValue).sum();
        int missing = Math.max(desired.asked(), total) - share;
        for (Map.Entry<ClusterName, Integer> other : desired.shares().entrySet()) {
            MemberReplicaCounts counts = copies.get(other.getKey());
            if (!other.getKey().equals(member) && counts != null) {
                missing -= Math.min(other.getValue(), counts.ready());
            }
        }
        return Math.clamp(share + (long) Math.max(0, missing), share, current);
    }

    /**
     * Returns the member whose copy must stop before a workload that writes to volumes may start on
     * {@code member}.
     *
     * @param copies the current counts in each Ready member; an unreachable member is not waited
     *     for, because fencing it is left to volume replication
     */
    static Optional<ClusterName> blockingMember(
            DesiredObject desired,
            ClusterName member,
            Map<ClusterName, MemberReplicaCounts> copies) {
        return copies.keySet().stream()
                .filter(other -> !other.equals(member) && !desired.shares().containsKey(other))
                .min(Comparator.naturalOrder())
                .filter(_ -> desired.hasSingleWriter());
    }

    /**
     * Returns the workload with a first ordinal at which the replicas above the member's share are
     * pods that its copy already runs.
     */
    static DesiredObject keepingOrdinals(
            DesiredObject desired, ClusterName member, int replicas, Document copy) {
        int share = desired.shares().getOrDefault(member, 0);
        if (replicas <= share
                || !desired.key().type().equals(ResourceType.STATEFUL_SETS)
                || desired.overrides().setsOrdinals()) {
            return desired;
        }
        long live = StatefulSetOrdinals.start(copy);
        long assigned =
                desired.ordinals()
                        .getOrDefault(
                                member,
                                (long) StatefulSetOrdinals.start(desired.template().content()));
        return desired.withOrdinals(
                Map.of(
                        member,
                        share == 0
                                ? live
                                : Math.clamp(live, assigned + share - replicas, assigned)));
    }
}
