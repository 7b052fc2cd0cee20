package dev.portolan.scheduler;

import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.scheduler.divide.DivisionSlot;
import dev.portolan.scheduler.divide.DivisionStrategy;
import dev.portolan.scheduler.divide.MinimumSpread;
import dev.portolan.scheduler.divide.ReplicaAllocation;
import dev.portolan.scheduler.divide.ShareBounds;
import dev.portolan.scheduler.explain.ClusterRanking;
import dev.portolan.scheduler.fleet.ClusterPreferences;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Applies a policy's spread rules by dividing replicas recursively, for example over regions, then
 * zones, then clusters. Each rule is a level, and each of its regions or zones is a group. The
 * division strategy sees a group or cluster as a slot: its capacity, current replicas and weight.
 *
 * <p>On each level, the spreader chooses the best groups that together fit the replicas under the
 * inner rules, and applies the division strategy. Groups that can satisfy the inner minimums (the
 * {@code minGroups} of the inner rules) come first. If {@code maxGroups} forces a choice, groups
 * then rank by the mean score of a trial division; otherwise by their best cluster. One instance
 * serves one decision.
 */
final class TopologySpreader {
    /** Mean scores are rounded to 10^-8. On a tie, the group with the best cluster wins. */
    private static final double SCORE_SCALE = 1e8;

    /**
     * The work that one decision may spend on trial divisions, counted as clusters times replicas.
     * Trials nest, so each rule could double the work. Past the budget, groups rank by their best
     * cluster.
     */
    private static final long TRIAL_BUDGET = 4_000_000;

    /** The cost of grouping one cluster on one level, in the unit of {@link #TRIAL_BUDGET}. */
    private static final int GROUPING_COST = 64;

    private static final int MAX_BOUND_ROUNDS = 4;

    /** Receives the replicas that a division gives to each cluster. */
    private interface ShareSink {
        void add(int cluster, int replicas);
    }

    /** The mean score of the replicas that were added. */
    private final class MeanScore implements ShareSink {
        private double sum;
        private long count;

        @Override
        public void add(int cluster, int replicas) {
            if (replicas > 0) {
                sum += replicas * ranking.totalScore(cluster);
                count += replicas;
            }
        }

        long scaledMean() {
            return count == 0 ? 0 : Math.round(SCORE_SCALE * sum / count);
        }
    }

    /** A group's clusters, and the mean score that replicas would have there. */
    @SuppressWarnings("ArrayRecordComponent")
    private record ScoredGroup(int[] clusters, long score) {}

    private static final Comparator<ScoredGroup> BEST_FIRST =
            Comparator.comparingLong(ScoredGroup::score).reversed();

    private final ClusterRanking ranking;
    private final DivisionStrategy division;
    private final ReplicaRule replicaRule;
    private final List<SpreadRule> levels;
    private final ClusterPreferences preferences;
    private final SlotChooser chooser;
    private final int[] caps;
    private final int[] capsWithoutGrowth;
    private final int[] floors;
    private final SpreadTopology topology;
    private long trialBudget = TRIAL_BUDGET;

    /**
     * @param levels the spread rules, outermost first; the last one is by cluster
     */
    TopologySpreader(
            ClusterRanking ranking,
            DivisionStrategy division,
            List<SpreadRule> levels,
            ReplicaRule replicaRule) {
        this.ranking = ranking;
        this.division = division;
        this.replicaRule = replicaRule;
        this.levels = levels;
        this.topology = new SpreadTopology(ranking.context().fleet(), levels);
        this.preferences = new ClusterPreferences(ranking.context().fleet(), replicaRule);
        this.caps = new int[ranking.context().clusterCount()];
        this.chooser =
                new SlotChooser(replicaRule, division, ranking.context().fleet().hasNodeGroups());
        this.capsWithoutGrowth = new int[caps.length];
        this.floors = new int[caps.length];
        for (int c = 0; c < caps.length; c++) {
            int cap = Math.min(ranking.maxReplicas(c), preferences.max(c));
            floors[c] = Math.min(cap, preferences.min(c));
            caps[c] = preferences.weight(c) == 0 ? floors[c] : cap;
            capsWithoutGrowth[c] = Math.min(caps[c], ranking.maxWithoutGrowth(c));
        }
    }

    /**
     * Adds as many of the replicas as fit to the allocation.
     *
     * @param ranked the candidates, best first; only those of the group are used
     */
    void divide(int replicas, int[] ranked, BitSet group, ReplicaAllocation allocation) {
        int[] usable = new int[ranked.length];
        int count = 0;
        for (int c : ranked) {
            if (caps[c] > 0 && group.get(c)) {
                usable[count++] = c;
            }
        }
        divide(0, replicas, Arrays.copyOf(usable, count), allocation::add);
    }

    /**
     * Selects the clusters that each get a full copy of the workload.
     *
     * @param ranked the usable clusters; in the order of {@link CopyFit}
     */
    int[] select(int[] ranked) {
        return select(0, ranked);
    }

    private int[] select(int level, int[] clusters) {
        SpreadRule rule = levels.get(level);
        if (level == levels.size() - 1) {
            return Arrays.copyOf(clusters, rule.allowedGroups(clusters.length));
        }
        List<int[]> groups =
                topology.groups(level, clusters).stream()
                        .map(group -> select(level + 1, group))
                        .toList();
        int maxGroups = rule.allowedGroups(groups.size());
        if (!keepsCurrentGroups(clusters)) {
            if (maxGroups < groups.size()) {
                groups =
                        rankByTrial(
                                groups,
                                (group, mean) ->
                                        Arrays.stream(group)
                                                .forEach(c -> mean.add(c, copySize(c))));
            }
            groups =
                    topology.satisfyingFirst(level + 1, groups).stream()
                            .sorted(Comparator.comparing(group -> CopyFit.of(ranking, group[0])))
                            .toList();
        }
        List<int[]> selected = new ArrayList<>();
        for (int[] group : groups) {
            if (selected.size() < Math.max(1, rule.minGroups()) || isEligible(level, group)) {
                selected.add(group);
            }
        }
        return selected.stream().limit(maxGroups).flatMapToInt(Arrays::stream).toArray();
    }

    /** Returns the replicas of a cluster's full copy that fit there. */
    int copySize(int cluster) {
        return Math.min(
                ranking.context().demands().replicas(cluster), ranking.maxReplicas(cluster));
    }

    private void divide(int level, int replicas, int[] clusters, ShareSink allocation) {
        SpreadRule rule = levels.get(level);
        if (level == levels.size() - 1) {
            divideAmong(rule, replicas, clusters, allocation);
            return;
        }
        int minimum = topology.minClusters(level + 1);
        List<int[]> groups =
                keepsCurrentGroups(clusters)
                        ? topology.groups(level, clusters)
                        : orderByPreference(level, replicas, topology.groups(level, clusters));
        List<DivisionSlot> allSlots =
                groups.stream().map(group -> toSlot(level + 1, group)).toList();
        int[] chosen =
                minimum > 1
                        ? chooseEligible(level, replicas, groups, allSlots)
                        : chooser.choose(rule, replicas, allSlots);
        List<DivisionSlot> slots = Arrays.stream(chosen).mapToObj(allSlots::get).toList();
        int[] shares = divideOverSlots(rule, replicas, slots);
        int[] minReplicas =
                !replicaRule.hasBounds()
                        ? new int[chosen.length]
                        : Arrays.stream(chosen)
                                .map(i -> topology.maxTotal(level + 1, groups.get(i), floors))
                                .toArray();
        meetMinimumsAndSkew(rule, shares, slots, minReplicas, replicas);
        if (minimum > 1) {
            Arrays.setAll(
                    minReplicas,
                    i -> Math.max(minReplicas[i], Math.min(minimum, groups.get(chosen[i]).length)));
            MinimumSpread.ensureMinShares(shares, slots, minReplicas);
            ShareBounds.limitSkew(shares, slots, rule.maxSkew());
        }
        for (int i = 0; i < chosen.length; i++) {
            divide(level + 1, shares[i], groups.get(chosen[i]), allocation);
        }
    }

    /**
     * Chooses among the eligible groups, and no more of them than can each get their inner minimum.
     * Chooses among all groups if that would break this level's own rule or leave replicas
     * unplaced.
     */
    private int[] chooseEligible(
            int level, int replicas, List<int[]> groups, List<DivisionSlot> allSlots) {
        SpreadRule rule = levels.get(level);
        int[] complete =
                IntStream.range(0, allSlots.size())
                        .filter(i -> topology.canSatisfy(level + 1, groups.get(i)))
                        .toArray();
        int maxGroups = topology.maxGroups(level, replicas);
        // Count only groups that satisfy the inner minimums. Counting groups in use too could
        // change the next decision.
        long capacity =
                Arrays.stream(complete)
                        .mapToLong(i -> allSlots.get(i).cap())
                        .sorted()
                        .skip(Math.max(0, complete.length - maxGroups))
                        .sum();
        if (capacity < replicas || !topology.mayRestrictTo(level, complete.length, floors)) {
            return chooser.choose(rule, replicas, allSlots);
        }
        int[] eligible =
                IntStream.range(0, allSlots.size())
                        .filter(i -> isEligible(level, groups.get(i)))
                        .toArray();
        if (replicaRule.avoidsDisruption()) {
            maxGroups =
                    rule.allowedGroups(
                            Math.max(
                                    maxGroups,
                                    (int) groups.stream().filter(this::isInUse).count()));
        }
        var narrowed =
                new SpreadRule(rule.topologyKey(), rule.minGroups(), maxGroups, rule.maxSkew());
        int[] chosen =
                chooser.choose(
                        narrowed,
                        replicas,
                        Arrays.stream(eligible).mapToObj(allSlots::get).toList());
        return Arrays.stream(chosen).map(i -> eligible[i]).toArray();
    }

    /** A group in use stays eligible, so that the loss of a zone does not evacuate its region. */
    private boolean isEligible(int level, int[] group) {
        return topology.canSatisfy(level + 1, group) || isInUse(group);
    }

    private boolean keepsCurrentGroups(int[] clusters) {
        return replicaRule.avoidsDisruption() && isInUse(clusters);
    }

    private boolean isInUse(int[] clusters) {
        return Arrays.stream(clusters).anyMatch(ranking.context()::isAssignedTo);
    }

    private void divideAmong(SpreadRule rule, int replicas, int[] clusters, ShareSink allocation) {
        List<DivisionSlot> allSlots = new ArrayList<>(clusters.length);
        for (int c : clusters) {
            allSlots.add(
                    new DivisionSlot(
                            caps[c],
                            ranking.context().replicasOn(c),
                            preferences.weight(c),
                            caps[c] - capsWithoutGrowth[c]));
        }
        int[] chosen = chooser.choose(rule, replicas, allSlots);
        List<DivisionSlot> slots = new ArrayList<>(chosen.length);
        int[] minReplicas = new int[chosen.length];
        for (int i = 0; i < chosen.length; i++) {
            slots.add(allSlots.get(chosen[i]));
            minReplicas[i] = floors[clusters[chosen[i]]];
        }
        int[] shares = divideOverSlots(rule, replicas, slots);
        meetMinimumsAndSkew(rule, shares, slots, minReplicas, replicas);
        raiseToMinimums(shares, slots, minReplicas, replicas);
        for (int i = 0; i < chosen.length; i++) {
            allocation.add(clusters[chosen[i]], shares[i]);
        }
    }

    private int[] divideOverSlots(SpreadRule rule, int replicas, List<DivisionSlot> slots) {
        int[] shares = division.divide(replicas, slots);
        MinimumSpread.ensureMinSlots(shares, slots, rule.minGroups());
        return shares;
    }

    /** Alternates between the two bounds, because each can undo part of the other. */
    private void meetMinimumsAndSkew(
            SpreadRule rule, int[] shares, List<DivisionSlot> slots, int[] minimums, int replicas) {
        int[] before = {};
        for (int round = 0; round < MAX_BOUND_ROUNDS && !Arrays.equals(before, shares); round++) {
            before = shares.clone();
            raiseToMinimums(shares, slots, minimums, replicas);
            ShareBounds.limitSkew(shares, slots, rule.maxSkew());
        }
    }

    /** Unless the policy prescribes the shares, new replicas are taken before running ones. */
    private void raiseToMinimums(
            int[] shares, List<DivisionSlot> slots, int[] minimums, int replicas) {
        if (replicaRule.hasBounds()) {
            int[] kept = new int[shares.length];
            Arrays.setAll(
                    kept, i -> Math.max(minimums[i], Math.min(shares[i], slots.get(i).current())));
            boolean keeps =
                    !replicaRule.division().fixesShares()
                            && Arrays.stream(kept).asLongStream().sum() <= replicas;
            int unassigned = replicas - Arrays.stream(shares).sum();
            ShareBounds.raiseToFloors(shares, slots, keeps ? kept : minimums, unassigned);
        }
    }

    /** Sorts groups into the order in which they are chosen. */
    private List<int[]> orderByPreference(int level, int replicas, List<int[]> groups) {
        int maxGroups = levels.get(level).allowedGroups(groups.size());
        List<int[]> byScore = groups;
        if (maxGroups < groups.size()) {
            int share = Math.ceilDiv(replicas, maxGroups);
            long cost = groups.stream().mapToLong(group -> trialCost(level, share, group)).sum();
            if (cost <= trialBudget) {
                trialBudget -= cost;
                byScore =
                        rankByTrial(groups, (group, mean) -> divide(level + 1, share, group, mean));
            }
        }
        return topology.satisfyingFirst(level + 1, byScore);
    }

    private long trialCost(int level, int share, int[] group) {
        long placed = 0;
        for (int c : group) {
            placed = Math.min(share, placed + caps[c]);
        }
        return group.length * (placed + GROUPING_COST) * (levels.size() - 1 - level);
    }

    private List<int[]> rankByTrial(List<int[]> groups, BiConsumer<int[], ShareSink> trial) {
        List<ScoredGroup> scored = new ArrayList<>();
        for (int[] group : groups) {
            var mean = new MeanScore();
            trial.accept(group, mean);
            scored.add(new ScoredGroup(group, mean.scaledMean()));
        }
        return scored.stream().sorted(BEST_FIRST).map(ScoredGroup::clusters).toList();
    }

    /**
     * Aggregates a group into one slot, whose capacity respects the rules from {@code level}
     * inward.
     */
    private DivisionSlot toSlot(int level, int[] clusters) {
        long current = 0;
        long weight = 0;
        for (int c : clusters) {
            current += Math.min(caps[c], ranking.context().replicasOn(c));
            weight += preferences.weight(c);
        }
        int cap = topology.maxTotal(level, clusters, caps);
        int growth =
                ranking.context().fleet().hasNodeGroups()
                        ? cap - topology.maxTotal(level, clusters, capsWithoutGrowth)
                        : 0;
        return new DivisionSlot(cap, saturatedInt(current), saturatedInt(weight), growth);
    }

    private static int saturatedInt(long count) {
        return (int) Math.min(count, Integer.MAX_VALUE);
    }
}
