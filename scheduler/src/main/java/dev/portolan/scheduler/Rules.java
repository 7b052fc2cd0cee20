package dev.portolan.scheduler;

import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.scheduler.divide.Allotment;
import dev.portolan.scheduler.explain.Standings;
import dev.portolan.scheduler.filter.CapacityFilter;
import dev.portolan.scheduler.filter.Ruling;
import dev.portolan.scheduler.fleet.Fleet;
import dev.portolan.scheduler.fleet.Scene;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Measures how far an assignment of replicas deviates from its policy: spread, division, per-cluster limits and the order of cluster groups. The scheduler and the rebalancer share this measure.
 * 
 * <p>{@code Even} requires a skew of at most 1 on every level. {@code Pack} requires as few clusters as the spread allows. {@code Capacity} requires at least as many clusters as are in use now. Immutable.
 */
public final class Rules {
    private static final int ROOT = 0;

    private final List<SpreadRule> levels;
    private final ReplicaRule.Division division;

    /**
 * By level and cluster: the cluster's group, identified by its first cluster. Groups nest within their parents.
 */
    private final int[][] groups;

    /**
 * By level and parent group: the number of groups with an allowed cluster.
 */
    private final int[][] usable;

    /**
 * By level and parent group: the number of groups that can satisfy the inner minimums, if the scheduler restricts itself to them; otherwise 0.
 */
    private final int[][] complete;

    private final SpreadTopology topology;

    /**
 * By cluster: the violations that each replica there adds because it belongs elsewhere.
 */
    private final int[] misplaced;

    private final int[] least;
    private final int[] most;

    private final int width;

    /**
 * @param allowed the clusters that may take replicas
 * @param leaving the clusters from which replicas should be evicted
 */
    public Rules(
            Fleet fleet, PlacementPolicy.Spec policy, BitSet allowed, BitSet leaving, int width) {
        this.levels = levels(policy);
        this.division = policy.replicas().division();
        this.width = width;
        this.groups = new int[levels.size()][];
        this.usable = new int[levels.size()][fleet.size()];
        for (int level = 0; level < levels.size(); level++) {
            groups[level] = within(level, fleet.domains(levels.get(level).by()));
            countUsable(level, allowed);
        }
        this.misplaced = new int[fleet.size()];
        leaving.stream().forEach(c -> misplaced[c] = 1);
        for (int c = 0; c < misplaced.length; c++) {
            misplaced[c] += group(fleet, policy, c);
        }
        this.least = new int[fleet.size()];
        this.most = new int[fleet.size()];
        Arrays.fill(most, Integer.MAX_VALUE);
        for (ReplicaRule.Limit limit : policy.replicas().limits().reversed()) {
            fleet.allowed(limit.clusters()).stream()
                    .forEach(c -> {
                        least[c] = limit.min();
                        most[c] = limit.max() == 0 ? Integer.MAX_VALUE : limit.max();
                    });
        }
        this.topology = new SpreadTopology(fleet, levels);
        this.complete = new int[levels.size() - 1][fleet.size()];
        if (topology.fewestClusters(1) > 1) {
            findComplete(0, allowed.stream().toArray());
        }
    }

    /** Mirrors the scheduler's choice of groups, so that a rebalance does not undo it. */
    private void findComplete(int level, int[] clusters) {
        if (topology.fewestClusters(level + 1) == 1) {
            return;
        }
        List<int[]> all = topology.groups(level, clusters);
        List<int[]> incomplete =
                all.stream().filter(group -> !topology.canSatisfy(level + 1, group)).toList();
        int count = all.size() - incomplete.size();
        if (topology.mayConfine(level, count, least)) {
            complete[level][around(level, clusters[0])] = count;
            incomplete.stream().flatMapToInt(Arrays::stream).forEach(c -> misplaced[c]++);
        }
        all.forEach(group -> findComplete(level + 1, group));
    }

    /** Returns the number of groups that an even division of the replicas uses. */
    private int evenWidth(int level, int around, int replicas) {
        return level == complete.length || complete[level][around] == 0
                ? levels.get(level).mostOf(usable[level][around])
                : Math.min(complete[level][around], topology.mostGroups(level, replicas));
    }

    /**
 * Returns the violations of a decision that ran short of capacity, and 0 for any other decision.
 */
    static long broken(Standings standings, Allotment allotment) {
        Scene scene = standings.scene();
        ReplicaRule rule = scene.request().policy().spec().replicas();
        if (scene.request().workload().replicas() == 0
                || rule.mode() != ReplicaRule.Mode.Divide
                || rule.division() == ReplicaRule.Division.Weighted) {
            return 0;
        }
        boolean isShort = false;
        BitSet allowed = new BitSet();
        BitSet leaving = new BitSet();
        int[] shares = new int[scene.size()];
        int width = 0;
        for (int c = 0; c < shares.length; c++) {
            Ruling ruling = standings.rulings().of(c);
            boolean isFull = standings.rulings().by(c) instanceof CapacityFilter;
            shares[c] = allotment.share(c);
            isShort |= isFull || (shares[c] > 0 && shares[c] >= standings.cap(c));
            allowed.set(c, ruling == Ruling.ADMITS || isFull);
            leaving.set(c, !ruling.keeps());
            width += scene.current(c) > 0 ? 1 : 0;
        }
        return isShort
                ? new Rules(scene.fleet(), scene.request().policy().spec(), allowed, leaving, width)
                        .broken(shares)
                : 0;
    }

    /**
 * Returns the spread rules, outermost first. The last one is always by cluster.
 */
    private static List<SpreadRule> levels(PlacementPolicy.Spec policy) {
        ReplicaRule rule = policy.replicas();
        if (policy.spread().isEmpty()) {
            return List.of(
                    new SpreadRule(SpreadRule.CLUSTER, rule.minClusters(), rule.maxClusters(), 0));
        }
        List<SpreadRule> levels = new ArrayList<>(policy.spread());
        if (!levels.getLast().by().equals(SpreadRule.CLUSTER)) {
            levels.add(new SpreadRule(SpreadRule.CLUSTER, 0, 0, 0));
        }
        return levels;
    }

    private int[] within(int level, int[] domains) {
        if (level == 0) {
            return domains;
        }
        int[] inner = new int[domains.length];
        for (int c = 0; c < inner.length; c++) {
            int first = 0;
            while (domains[first] != domains[c]
                    || groups[level - 1][first] != groups[level - 1][c]) {
                first++;
            }
            inner[c] = first;
        }
        return inner;
    }

    private void countUsable(int level, BitSet allowed) {
        BitSet seen = new BitSet();
        allowed.stream()
                .forEach(c -> {
                    if (!seen.get(groups[level][c])) {
                        seen.set(groups[level][c]);
                        usable[level][around(level, c)]++;
                    }
                });
    }

    private int around(int level, int cluster) {
        return level == 0 ? ROOT : groups[level - 1][cluster];
    }

    /**
 * Returns the index of the first cluster group that contains the cluster. It is the penalty for a replica that overflows there.
 */
    private static int group(Fleet fleet, PlacementPolicy.Spec policy, int cluster) {
        for (int i = 0; i < policy.clusterGroups().size(); i++) {
            if (fleet.allowed(policy.clusterGroups().get(i).clusterAffinity()).get(cluster)) {
                return i;
            }
        }
        return policy.clusterGroups().size();
    }

    /**
 * Returns the total deviation from the rules, or 0 if all are met.
 * @param shares replicas by cluster
 */
    public long broken(int[] shares) {
        long broken = 0;
        int used = 0;
        int replicas = 0;
        for (int c = 0; c < shares.length; c++) {
            if (shares[c] > 0) {
                used++;
                replicas += shares[c];
                broken += (long) shares[c] * misplaced[c];
                broken += Math.max(0, shares[c] - most[c]) + Math.max(0, least[c] - shares[c]);
            }
        }
        if (replicas == 0) {
            return 0;
        }
        broken +=
                switch (division) {
                    case Pack -> Math.max(0, used - needed(replicas));
                    case Capacity -> Math.max(0, Math.min(width, replicas) - used);
                    case Even, Weighted -> 0;
                };
        int[] outer = new int[shares.length];
        outer[ROOT] = replicas;
        for (int level = 0; level < levels.size(); level++) {
            int[] inner = new int[shares.length];
            for (int c = 0; c < shares.length; c++) {
                inner[groups[level][c]] += shares[c];
            }
            broken += broken(level, outer, inner);
            outer = inner;
        }
        return broken;
    }

    /**
 * Returns the minimum number of clusters that the spread rules require.
 */
    private int needed(int replicas) {
        long needed = 1;
        for (SpreadRule rule : levels) {
            needed = Math.min(replicas, needed * Math.max(1, rule.minGroups()));
        }
        return (int) needed;
    }

    /**
 * Counts the violations of one spread level.
 * @param outer replicas by parent group
 * @param inner replicas by group of this level
 */
    private long broken(int level, int[] outer, int[] inner) {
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
                int around = around(level, c);
                emptiest[around] =
                        used[around] == 0 ? inner[c] : Math.min(emptiest[around], inner[c]);
                fullest[around] = Math.max(fullest[around], inner[c]);
                used[around]++;
            }
        }
        long broken = 0;
        for (int g = 0; g < outer.length; g++) {
            if (outer[g] > 0) {
                int most = rule.maxGroups() == 0 ? Integer.MAX_VALUE : rule.maxGroups();
                int possible = Math.min(outer[g], usable[level][g]);
                broken += Math.max(0, Math.min(rule.minGroups(), possible) - used[g]);
                broken += Math.max(0, used[g] - most);
                if (skew > 0) {
                    int low = used[g] < evenWidth(level, g, outer[g]) ? 0 : emptiest[g];
                    broken += Math.max(0, fullest[g] - low - skew);
                }
            }
        }
        return broken;
    }
}
