package dev.portolan.scheduler;

import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.scheduler.divide.ReplicaAllocation;
import dev.portolan.scheduler.explain.ClusterRanking;
import dev.portolan.scheduler.filter.CapacityFilter;
import dev.portolan.scheduler.filter.FilterResult;
import dev.portolan.scheduler.fleet.ClusterPreferences;
import dev.portolan.scheduler.fleet.FleetIndex;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how far an assignment of replicas deviates from its policy: spread, division,
 * per-cluster limits and the order of cluster groups. The scheduler and the rebalancer share this
 * measure.
 *
 * <p>Spread rules nest, for example regions, then zones, then clusters. Each rule is a level, and
 * each of its regions or zones is a group. The policy's cluster groups are unrelated: they are sets
 * of clusters to fill in order.
 *
 * <p>The division {@code Even} requires a skew of at most 1 on every level. {@code Pack} requires
 * as few clusters as the spread allows. {@code Capacity} requires at least as many clusters as are
 * in use now. Immutable.
 */
public final class RuleViolationCounter {
    private static final int ROOT = 0;

    private final List<SpreadRule> levels;
    private final ReplicaRule.Division division;

    /**
     * By level and cluster: the cluster's group, identified by its first cluster. Groups nest
     * within their parents.
     */
    private final int[][] groupOf;

    /** By level and parent group: the number of groups with an allowed cluster. */
    private final int[][] usableGroupCounts;

    /**
     * By level and parent group: the number of groups that can satisfy the inner minimums, if the
     * scheduler restricts itself to them; otherwise 0.
     */
    private final int[][] completeGroupCounts;

    private final SpreadTopology topology;

    /** By cluster: the violations that each replica there adds because it belongs elsewhere. */
    private final int[] penaltyPerReplica;

    private final int[] minReplicas;
    private final int[] maxReplicas;

    private final int currentClusterCount;

    /**
     * @param allowed the clusters that may take replicas
     * @param leaving the clusters from which replicas should be evicted
     */
    public RuleViolationCounter(
            FleetIndex fleet,
            PlacementPolicy.Spec policy,
            BitSet allowed,
            BitSet leaving,
            int currentClusterCount) {
        this.levels = SpreadTopology.levelsOf(policy);
        this.division = policy.replicas().division();
        this.currentClusterCount = currentClusterCount;
        this.groupOf = new int[levels.size()][];
        this.usableGroupCounts = new int[levels.size()][fleet.size()];
        for (int level = 0; level < levels.size(); level++) {
            groupOf[level] = nestedGroups(level, fleet.domains(levels.get(level).topologyKey()));
            countUsable(level, allowed);
        }
        this.penaltyPerReplica = new int[fleet.size()];
        leaving.stream().forEach(c -> penaltyPerReplica[c] = 1);
        for (int c = 0; c < penaltyPerReplica.length; c++) {
            penaltyPerReplica[c] += clusterGroupIndex(fleet, policy, c);
        }
        this.minReplicas = new int[fleet.size()];
        this.maxReplicas = new int[fleet.size()];
        var preferences = new ClusterPreferences(fleet, policy.replicas());
        Arrays.setAll(minReplicas, preferences::min);
        Arrays.setAll(maxReplicas, preferences::max);
        this.topology = new SpreadTopology(fleet, levels);
        this.completeGroupCounts = new int[levels.size() - 1][fleet.size()];
        if (topology.minClusters(1) > 1) {
            findCompleteGroups(0, allowed.stream().toArray());
        }
    }

    /**
     * Counts the groups that can satisfy the {@code minGroups} of the inner rules. Where the
     * scheduler would use only such groups, replicas in the others get a penalty, so that a
     * rebalance does not undo its choice.
     */
    private void findCompleteGroups(int level, int[] clusters) {
        if (topology.minClusters(level + 1) == 1) {
            return;
        }
        List<int[]> levelGroups = topology.groups(level, clusters);
        List<int[]> incomplete =
                levelGroups.stream()
                        .filter(group -> !topology.canSatisfy(level + 1, group))
                        .toList();
        int count = levelGroups.size() - incomplete.size();
        if (topology.mayRestrictTo(level, count, minReplicas)) {
            completeGroupCounts[level][parentGroup(level, clusters[0])] = count;
            incomplete.stream().flatMapToInt(Arrays::stream).forEach(c -> penaltyPerReplica[c]++);
        }
        levelGroups.forEach(group -> findCompleteGroups(level + 1, group));
    }

    /** Returns the number of groups that an even division of the replicas uses. */
    private int evenGroupCount(int level, int parent, int replicas) {
        return level == completeGroupCounts.length || completeGroupCounts[level][parent] == 0
                ? levels.get(level).allowedGroups(usableGroupCounts[level][parent])
                : Math.min(completeGroupCounts[level][parent], topology.maxGroups(level, replicas));
    }

    /**
     * Returns the violations of a decision that ran short of capacity, and 0 for any other
     * decision. A positive result means that scheduling this workload before others may give a
     * better plan.
     */
    static long countViolations(ClusterRanking ranking, ReplicaAllocation allocation) {
        SchedulingContext context = ranking.context();
        ReplicaRule rule = context.request().policy().spec().replicas();
        if (context.request().workload().replicas() == 0
                || rule.mode() != ReplicaRule.Mode.Divide
                || rule.division().usesWeights()) {
            return 0;
        }
        boolean lacksCapacity = false;
        BitSet allowed = new BitSet();
        BitSet leaving = new BitSet();
        int[] shares = new int[context.clusterCount()];
        int currentClusterCount = 0;
        for (int c = 0; c < shares.length; c++) {
            FilterResult result = ranking.filterResults().get(c);
            boolean isFull = ranking.filterResults().rejectedBy(c) instanceof CapacityFilter;
            shares[c] = allocation.share(c);
            lacksCapacity |= isFull || (shares[c] > 0 && shares[c] >= ranking.maxReplicas(c));
            allowed.set(c, result == FilterResult.ALLOW || isFull);
            leaving.set(c, !result.keepsReplicas());
            currentClusterCount += context.replicasOn(c) > 0 ? 1 : 0;
        }
        return lacksCapacity
                ? new RuleViolationCounter(
                                context.fleet(),
                                context.request().policy().spec(),
                                allowed,
                                leaving,
                                currentClusterCount)
                        .countViolations(shares)
                : 0;
    }

    private int[] nestedGroups(int level, int[] domains) {
        if (level == 0) {
            return domains;
        }
        int[] inner = new int[domains.length];
        Map<List<Integer>, Integer> firstOfGroup = new HashMap<>();
        Arrays.setAll(
                inner,
                c ->
                        firstOfGroup.computeIfAbsent(
                                List.of(groupOf[level - 1][c], domains[c]), _ -> c));
        return inner;
    }

    private void countUsable(int level, BitSet allowed) {
        BitSet counted = new BitSet();
        allowed.stream()
                .forEach(c -> {
                    if (!counted.get(groupOf[level][c])) {
                        counted.set(groupOf[level][c]);
                        usableGroupCounts[level][parentGroup(level, c)]++;
                    }
                });
    }

    private int parentGroup(int level, int cluster) {
        return level == 0 ? ROOT : groupOf[level - 1][cluster];
    }

    /**
     * Returns the index of the first cluster group that contains the cluster. It is the penalty for
     * a replica that overflows there.
     */
    private static int clusterGroupIndex(
            FleetIndex fleet, PlacementPolicy.Spec policy, int cluster) {
        for (int i = 0; i < policy.clusterGroups().size(); i++) {
            if (fleet.allowed(policy.clusterGroups().get(i).clusterAffinity()).get(cluster)) {
                return i;
            }
        }
        return policy.clusterGroups().size();
    }

    /**
     * Returns the total deviation from the rules, or 0 if all are met.
     *
     * @param shares replicas by cluster
     */
    public long countViolations(int[] shares) {
        long violations = 0;
        int used = 0;
        int replicas = 0;
        for (int c = 0; c < shares.length; c++) {
            if (shares[c] > 0) {
                used++;
                replicas += shares[c];
                violations += (long) shares[c] * penaltyPerReplica[c];
                violations +=
                        Math.max(0, shares[c] - maxReplicas[c])
                                + Math.max(0, minReplicas[c] - shares[c]);
            }
        }
        if (replicas == 0) {
            return 0;
        }
        violations +=
                switch (division) {
                    case Pack -> Math.max(0, used - minClusters(replicas));
                    case Capacity -> Math.max(0, Math.min(currentClusterCount, replicas) - used);
                    case Even, Weighted, KubeFed -> 0;
                };
        int[] outer = new int[shares.length];
        outer[ROOT] = replicas;
        for (int level = 0; level < levels.size(); level++) {
            int[] inner = new int[shares.length];
            for (int c = 0; c < shares.length; c++) {
                inner[groupOf[level][c]] += shares[c];
            }
            violations += countViolations(level, outer, inner);
            outer = inner;
        }
        return violations;
    }

    /** Returns the minimum number of clusters that the spread rules require. */
    private int minClusters(int replicas) {
        long needed = 1;
        for (SpreadRule rule : levels) {
            needed = Math.min(replicas, needed * Math.max(1, rule.minGroups()));
        }
        return (int) needed;
    }

    /**
     * Counts the violations of one spread level.
     *
     * @param outer replicas by parent group
     * @param inner replicas by group of this level
     */
    private long countViolations(int level, int[] outer, int[] inner) {
        SpreadRule rule = levels.get(level);
        int skew = division == ReplicaRule.Division.Even ? 1 : rule.maxSkew();
        if (rule.minGroups() <= 1 && rule.maxGroups() == 0 && skew == 0) {
            return 0;
        }
        int[] used = new int[outer.length];
        int[] fullest = new int[outer.length];
        int[] emptiest = new int[outer.length];
        for (int c = 0; c < inner.length; c++) {
            if (inner[c] > 0) {
                int parent = parentGroup(level, c);
                emptiest[parent] =
                        used[parent] == 0 ? inner[c] : Math.min(emptiest[parent], inner[c]);
                fullest[parent] = Math.max(fullest[parent], inner[c]);
                used[parent]++;
            }
        }
        long violations = 0;
        for (int g = 0; g < outer.length; g++) {
            if (outer[g] > 0) {
                int maxGroups = rule.maxGroups() == 0 ? Integer.MAX_VALUE : rule.maxGroups();
                int possible = Math.min(outer[g], usableGroupCounts[level][g]);
                violations += Math.max(0, Math.min(rule.minGroups(), possible) - used[g]);
                violations += Math.max(0, used[g] - maxGroups);
                if (skew > 0) {
                    int low = used[g] < evenGroupCount(level, g, outer[g]) ? 0 : emptiest[g];
                    violations += Math.max(0, fullest[g] - low - skew);
                }
            }
        }
        return violations;
    }
}
