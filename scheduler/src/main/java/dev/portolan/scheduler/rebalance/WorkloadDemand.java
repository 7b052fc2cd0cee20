package dev.portolan.scheduler.rebalance;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.rebalance.ObjectiveValue;
import dev.portolan.scheduler.RuleViolationCounter;
import dev.portolan.scheduler.SchedulerProfile;
import dev.portolan.scheduler.filter.CapacityFilter;
import dev.portolan.scheduler.filter.ClusterFilter;
import dev.portolan.scheduler.filter.FilterResult;
import dev.portolan.scheduler.filter.FilterResults;
import dev.portolan.scheduler.fleet.MemberDemands;
import dev.portolan.scheduler.fleet.QuotaAllowance;
import dev.portolan.scheduler.fleet.SchedulingContext;
import dev.portolan.scheduler.score.ClusterScorer;
import dev.portolan.scheduler.score.FreeCapacityScorer;
import dev.portolan.scheduler.score.StabilityScorer;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One workload as the rebalancer models it: its replicas, and its limit and cost on each cluster,
 * independent of other workloads. A cost is the weighted number of points by which the scheduler's
 * scores for a cluster fall short of 100. Clusters are identified by their index in name order.
 * Immutable.
 */
public final class WorkloadDemand {
    private static final double MAX_SCORE = 100;

    private final PlacementRequest request;
    private final MemberDemands demands;
    private final int[] current;
    private final int[] maxReplicas;
    private final int admittedReplicas;
    private final double[] costs;
    private final double moveCost;
    private final double capacityWeight;
    private final RuleViolationCounter violationCounter;

    private final boolean allOrNothing;

    WorkloadDemand(SchedulerProfile profile, SchedulingContext unbounded) {
        SchedulingContext context = withoutGrowth(unbounded);
        List<ClusterFilter> filters =
                profile.filters().stream()
                        .filter(filter -> !(filter instanceof CapacityFilter))
                        .toList();
        FilterResults results = FilterResults.evaluate(context, filters);
        current = IntStream.range(0, context.clusterCount()).map(context::replicasOn).toArray();
        maxReplicas = new int[current.length];
        BitSet allowed = new BitSet();
        BitSet leaving = new BitSet();
        for (int c = 0; c < maxReplicas.length; c++) {
            FilterResult result = results.get(c);
            boolean admits = result == FilterResult.ALLOW;
            maxReplicas[c] =
                    admits
                            ? Math.max(
                                    current[c],
                                    Math.min(
                                            context.quota().maxOn(c), podsOnEmptyNodes(context, c)))
                            : current[c];
            allowed.set(c, maxReplicas[c] > 0);
            leaving.set(c, !result.keepsReplicas());
        }
        request = context.request();
        demands = context.demands();
        admittedReplicas = Math.min(request.workload().replicas(), context.quota().maxTotal());
        costs = costs(profile.scorers(), context);
        moveCost = MAX_SCORE * new StabilityScorer().weight(request);
        capacityWeight = new FreeCapacityScorer().weight(request);
        violationCounter =
                new RuleViolationCounter(
                        context.fleet(),
                        request.policy().spec(),
                        allowed,
                        leaving,
                        (int) IntStream.of(current).filter(share -> share > 0).count());
        allOrNothing = request.policy().spec().replicas().allOrNothing() && !context.isPlaced();
    }

    /**
     * Returns true if the policy leaves a choice. Duplication and fixed weights leave none. The
     * search does not know the members in which a workload has failed.
     */
    static boolean isRebalanceable(PlacementRequest request) {
        ReplicaRule rule = request.policy().spec().replicas();
        return request.workload().replicas() > 0
                && rule.mode() == ReplicaRule.Mode.Divide
                && !rule.division().usesWeights()
                && request.failedMembers().isEmpty();
    }

    /**
     * The search counts replicas, so under a quota they may move only to pods that are no larger.
     */
    private static SchedulingContext withoutGrowth(SchedulingContext context) {
        return context.request().quotas().stream()
                .filter(limit -> limit.cluster().isEmpty() && context.demands().requestsDiffer())
                .findFirst()
                .map(limit ->
                        context.withQuotaCap(
                                new QuotaAllowance.Cap(
                                        0, limit, ResourceVector.ZERO, /* onlyCheapest= */ true)))
                .orElse(context);
    }

    /**
     * Counts by allocatable rather than free resources, because the search may move other workloads
     * away.
     */
    private static int podsOnEmptyNodes(SchedulingContext context, int cluster) {
        MemberCluster.Status status = context.member(cluster).status();
        List<NodeShape> eligible = context.fit().eligibleShapes(cluster);
        boolean usesSomeNodes =
                !status.nodePools().isEmpty()
                        && !eligible.equals(
                                status.nodeShapes().stream()
                                        .filter(shape -> status.poolOf(shape).taints().isEmpty())
                                        .toList());
        if (usesSomeNodes
                || context.demands().on(cluster).nodeConstraints().needsAlignmentOn(eligible)) {
            // The search knows only a cluster's total and cannot free particular nodes or CPUs, so
            // count only the pods that fit now.
            return Math.min(
                    context.fit().maxPodsOnExistingNodes(cluster),
                    context.request().workload().replicas());
        }
        ResourceVector pod = context.demands().on(cluster).request();
        long fits =
                eligible.stream()
                        .mapToLong(
                                shape -> (long) shape.count() * shape.allocatable().fitCount(pod))
                        .sum();
        return (int) Math.min(fits, context.request().workload().replicas());
    }

    private static double[] costs(List<ClusterScorer> scorers, SchedulingContext context) {
        int[] clusters = IntStream.range(0, context.clusterCount()).toArray();
        double[] costs = new double[clusters.length];
        for (ClusterScorer scorer : scorers) {
            double weight = scorer.weight(context.request());
            if (weight > 0
                    && !(scorer instanceof FreeCapacityScorer
                            || scorer instanceof StabilityScorer)) {
                double[] values = scorer.score(context, clusters);
                for (int c = 0; c < costs.length; c++) {
                    costs[c] += weight * (MAX_SCORE - values[c]);
                }
            }
        }
        return costs;
    }

    public PlacementRequest request() {
        return request;
    }

    public int replicas() {
        return request.workload().replicas();
    }

    /** Returns the replicas that the rest of the quotas admits. */
    int admittedReplicas() {
        return admittedReplicas;
    }

    /** Returns the pods that the workload asks for on each cluster, after overrides. */
    MemberDemands demands() {
        return demands;
    }

    /** Returns the replicas currently on a cluster. */
    public int current(int cluster) {
        return current[cluster];
    }

    /** Returns the maximum replicas on a cluster if no other workload ran there. */
    public int maxReplicas(int cluster) {
        return maxReplicas[cluster];
    }

    /**
     * Returns the weighted score points that one replica loses on a cluster, excluding capacity and
     * stability.
     */
    public double cost(int cluster) {
        return costs[cluster];
    }

    /**
     * Returns the cost of moving one replica: the stability score, which the scheduler awards for
     * staying in place.
     */
    public double moveCost() {
        return moveCost;
    }

    double capacityWeight() {
        return capacityWeight;
    }

    /**
     * Returns the part of the objective that is independent of other workloads.
     *
     * @param shares replicas by cluster
     */
    ObjectiveValue value(int[] shares) {
        int placed = 0;
        double cost = 0;
        for (int c = 0; c < shares.length; c++) {
            placed += shares[c];
            cost += shares[c] * costs[c];
        }
        int unplaced = Math.max(0, replicas() - placed);
        return new ObjectiveValue(
                allOrNothing && unplaced > 0 ? replicas() : unplaced,
                violationCounter.countViolations(shares),
                cost);
    }

    /** Returns the number of replicas that the shares take off their current cluster. */
    int movedReplicas(int[] shares) {
        int moved = 0;
        for (int c = 0; c < shares.length; c++) {
            moved += Math.max(0, current[c] - shares[c]);
        }
        return moved;
    }
}
