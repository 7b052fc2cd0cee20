package dev.portolan.scheduler.loop;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.cache.ClusterCache;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The copies and replicas that a plan takes away, other than by scaling, a drain or a failover.
 * Pure.
 *
 * @param kept the shares that the losing members have while the removal waits
 * @param stoppedReplicas the lost replicas that start nowhere else
 * @param isUrgent whether the plan also follows the template, a drain or a failover, or takes an
 *     object without pods to a new member
 */
record PlannedLoss(List<ClusterReplicas> kept, int stoppedReplicas, boolean isUrgent) {

    static PlannedLoss of(Placement current, Plan plan, ClusterCache cache) {
        // A protected workload follows its volumes.
        if (cache.protectedVolumes().applicationFor(current.workload()).isPresent()) {
            return new PlannedLoss(List.of(), 0, true);
        }
        Placement.Spec spec = current.spec();
        int before = spec.templateReplicas().orElse(spec.replicas());
        int after = plan.workload().replicas();
        IntToLongFunction scaled = count -> before == 0 ? count : (long) count * after / before;
        Map<ClusterName, Integer> next = new HashMap<>();
        plan.clusters().forEach(share -> next.put(share.cluster(), share.replicas()));
        int total = ClusterReplicas.total(spec.clusters());
        // A duplicated copy may be smaller than the template, since it does not grow while it
        // waits.
        int copySize = total > before ? after : 0;
        ToIntFunction<ClusterReplicas> afterScaling =
                share ->
                        (int)
                                Math.min(
                                        share.replicas(),
                                        Math.max(copySize, scaled.applyAsLong(share.replicas())));
        long shortfall =
                Math.max(
                                scaled.applyAsLong(total),
                                spec.clusters().stream().mapToInt(afterScaling).sum())
                        - ClusterReplicas.total(plan.clusters());
        List<ClusterReplicas> kept = new ArrayList<>();
        int lost = 0;
        boolean evacuates = false;
        for (ClusterReplicas share : spec.clusters()) {
            int due = afterScaling.applyAsInt(share);
            int missing = due - next.getOrDefault(share.cluster(), 0);
            boolean leaves = !next.containsKey(share.cluster());
            if (!leaves && missing <= 0) {
                continue;
            }
            if (mustLeave(share.cluster(), current, plan, cache)) {
                evacuates = true;
            } else if (leaves || shortfall > 0) {
                kept.add(
                        ClusterReplicas.of(
                                share.cluster(), due, spec.requestOf(share), plan.workload()));
                lost += missing;
            }
        }
        int stopped = Math.clamp(shortfall, 0, lost);
        boolean hasPods = plan.workload().request().pods() > 0;
        // Workloads may start in a new member, and need the objects without pods there.
        boolean spreads = !hasPods && !current.members().containsAll(next.keySet());
        boolean isUrgent =
                evacuates || spreads || before != after || hasNewNeeds(current, plan.workload());
        // A move cannot be split, and stops nothing.
        boolean moves = isUrgent && stopped == 0 && hasPods;
        return new PlannedLoss(moves ? List.of() : kept, stopped, isUrgent);
    }

    /** Returns true if a drain or a failure takes replicas off a member. */
    private static boolean mustLeave(
            ClusterName name, Placement current, Plan plan, ClusterCache cache) {
        MemberCluster member = cache.members().get(name);
        return member == null
                || member.lostSince().isPresent()
                || plan.policy().spec().isEvictedFrom(member)
                || current.status().failedMembers().contains(name)
                || current.status().clusters().stream()
                        .filter(report -> report.cluster().equals(name))
                        .anyMatch(report ->
                                report.refusal()
                                        .filter(refusal -> refusal.retryAt().isEmpty())
                                        .isPresent());
    }

    private static boolean hasNewNeeds(Placement current, Workload workload) {
        return !current.spec().request().equals(workload.request())
                || !current.spec().dependencies().stream()
                        .map(dependency -> dependency.key(current.namespace()))
                        .collect(Collectors.toSet())
                        .containsAll(workload.dependencies());
    }

    List<ClusterName> members() {
        return kept.stream().map(ClusterReplicas::cluster).toList();
    }

    /** Returns the decision for an object that stays where it is unless it has a cause to move. */
    Optional<Plan> neededPartOf(Plan plan, Placement current) {
        Placement.Spec spec = current.spec();
        // The base revision is missing after a preemption, or if a member has unjoined.
        boolean lacksReplicas =
                current.status().unplaced() > 0 || spec.basedOn().equals(Revision.ZERO);
        boolean stays =
                ClusterReplicas.countsOnly(spec.clusters())
                        .equals(ClusterReplicas.countsOnly(plan.clusters()));
        if (!isUrgent && !lacksReplicas && !stays) {
            return Optional.empty();
        }
        return Optional.of(
                stoppedReplicas == 0 && spec.request().pods() > 0 ? plan : revertIn(plan, current));
    }

    /** Returns the plan without this loss. */
    Plan revertIn(Plan plan, Placement current) {
        Map<ClusterName, ClusterReplicas> shares = new TreeMap<>();
        Stream.concat(plan.clusters().stream(), kept.stream())
                .forEach(share -> shares.put(share.cluster(), share));
        Map<ClusterName, Long> ordinals = new HashMap<>(plan.ordinals());
        members()
                .forEach(member ->
                        ordinals.compute(member, (_, _) -> current.spec().ordinals().get(member)));
        return plan.withClusters(List.copyOf(shares.values())).withOrdinals(ordinals);
    }
}
