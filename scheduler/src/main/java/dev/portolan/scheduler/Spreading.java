package dev.portolan.scheduler;

import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.scheduler.divide.Allotment;
import dev.portolan.scheduler.divide.BestSubset;
import dev.portolan.scheduler.divide.Division;
import dev.portolan.scheduler.divide.Levelling;
import dev.portolan.scheduler.divide.Slot;
import dev.portolan.scheduler.divide.Widening;
import dev.portolan.scheduler.explain.Standings;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Applies a policy's spread rules by dividing replicas recursively, for example over regions, then zones, then clusters.
 * 
 * <p>On each level it chooses the best groups that together fit the replicas under the inner rules, and applies the division strategy. Groups that can satisfy the inner minimums come first. If {@code maxGroups} forces a choice, groups then rank by the mean score of a trial division; otherwise by their best cluster. One instance serves one decision.
 */
final class Spreading {
    /**
 * Mean scores are rounded to 10^-8. On a tie, the group with the best cluster wins.
 */
    private static final double STEPS = 1e8;

    /**
     * The work that one decision may spend on trial divisions, counted as clusters times replicas.
     * Trials nest, so each rule could double the work. Past the budget, groups rank by their best
     * cluster.
     */
    private static final long TRIAL_BUDGET = 4_000_000;

    /** The cost of grouping one cluster on one level, in the unit of {@link #TRIAL_BUDGET}. */
    private static final int GROUPING_COST = 64;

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
                sum += replicas * standings.total(cluster);
                count += replicas;
            }
        }

        long inSteps() {
            return count == 0 ? 0 : Math.round(STEPS * sum / count);
        }
    }

    /** A group's clusters, and the mean score that replicas would have there. */
    @SuppressWarnings("ArrayRecordComponent")
    private record ScoredGroup(int[] clusters, long score) {}

    private static final Comparator<ScoredGroup> BEST_FIRST =
            Comparator.comparingLong(ScoredGroup::score).reversed();

    private final Standings standings;
    private final Division division;
    private final ReplicaRule policy;
    private final List<SpreadRule> levels;
    private final int[] weights;
    private final int[] caps;
    private final int[] floors;
    private final SpreadTopology topology;
    private long trialBudget = TRIAL_BUDGET;

    /**
 * @param levels the spread rules, outermost first; the last one is by cluster
 * @param weights by cluster; a cluster of weight 0 gets only its minimum
 */
    Spreading(
            Standings standings,
            Division division,
            List<SpreadRule> levels,
            int[] weights,
            ReplicaRule policy) {
        this.standings = standings;
        this.division = division;
        this.policy = policy;
        this.levels = levels;
        this.topology = new SpreadTopology(standings.scene().fleet(), levels);
        this.weights = weights;
        this.caps = new int[weights.length];
        this.floors = new int[weights.length];
        Arrays.setAll(caps, standings::cap);
        for (ReplicaRule.Limit limit : policy.limits().reversed()) {
            standings.scene().fleet().allowed(limit.clusters()).stream()
                    .forEach(c -> {
                        caps[c] =
                                limit.max() == 0
                                        ? standings.cap(c)
                                        : Math.min(standings.cap(c), limit.max());
                        floors[c] = Math.min(caps[c], limit.min());
                    });
        }
        for (int c = 0; c < weights.length; c++) {
            caps[c] = weights[c] == 0 ? floors[c] : caps[c];
        }
    }

    /**
 * Adds as many of the replicas as fit to the allocation.
 * @param ranked the usable clusters, best first
 */
    void divide(int replicas, int[] ranked, Allotment allotment) {
        int[] usable = Arrays.stream(ranked).filter(c -> caps[c] > 0).toArray();
        divide(0, replicas, usable, allotment::add);
    }

    /**
 * Selects the clusters that each get a full copy of the workload.
 * @param ranked the usable clusters; the ones that fit all {@code replicas} come first
 */
    int[] select(int replicas, int[] ranked) {
        return select(0, replicas, ranked);
    }

    private int[] select(int level, int replicas, int[] clusters) {
        SpreadRule rule = levels.get(level);
        if (level == levels.size() - 1) {
            return Arrays.copyOf(clusters, rule.mostOf(clusters.length));
        }
        List<int[]> groups =
                topology.groups(level, clusters).stream()
                        .map(group -> select(level + 1, replicas, group))
                        .toList();
        int most = rule.mostOf(groups.size());
        if (!staysPut(clusters)) {
            if (most < groups.size()) {
                groups =
                        ranked(
                                groups,
                                (group, mean) ->
                                        Arrays.stream(group)
                                                .forEach(c ->
                                                        mean.add(
                                                                c,
                                                                Math.min(
                                                                        replicas,
                                                                        standings.cap(c)))));
            }
            groups =
                    topology.satisfyingFirst(level + 1, groups).stream()
                            .sorted(
                                    Comparator.comparing(
                                            group -> standings.cap(group[0]) < replicas))
                            .toList();
        }
        List<int[]> selected = new ArrayList<>();
        for (int[] group : groups) {
            if (selected.size() < Math.max(1, rule.minGroups()) || isEligible(level, group)) {
                selected.add(group);
            }
        }
        return selected.stream().limit(most).flatMapToInt(Arrays::stream).toArray();
    }

    private void divide(int level, int replicas, int[] clusters, ShareSink allotment) {
        SpreadRule rule = levels.get(level);
        if (level == levels.size() - 1) {
            divideAmong(rule, replicas, clusters, allotment);
            return;
        }
        int minimum = topology.fewestClusters(level + 1);
        List<int[]> groups =
                staysPut(clusters)
                        ? topology.groups(level, clusters)
                        : preferred(level, replicas, topology.groups(level, clusters));
        List<Slot> all = groups.stream().map(group -> slot(level + 1, group)).toList();
        int[] chosen =
                minimum > 1
                        ? chooseEligible(level, replicas, groups, all)
                        : choose(rule, replicas, all);
        List<Slot> slots = Arrays.stream(chosen).mapToObj(all::get).toList();
        int[] shares = divided(rule, replicas, slots);
        int[] least =
                policy.limits().isEmpty()
                        ? new int[chosen.length]
                        : Arrays.stream(chosen)
                                .map(i -> topology.held(level + 1, groups.get(i), floors))
                                .toArray();
        raise(shares, slots, Arrays.stream(least), replicas);
        Levelling.level(shares, slots, rule.maxSkew());
        if (minimum > 1) {
            Arrays.setAll(
                    least,
                    i -> Math.max(least[i], Math.min(minimum, groups.get(chosen[i]).length)));
            Widening.deepen(shares, slots, least);
            Levelling.level(shares, slots, rule.maxSkew());
        }
        for (int i = 0; i < chosen.length; i++) {
            divide(level + 1, shares[i], groups.get(chosen[i]), allotment);
        }
    }

    /**
     * Chooses among the eligible groups, and no more of them than can each get their inner minimum.
     * Chooses among all groups if that would break this level's own rule or leave replicas
     * unplaced.
     */
    private int[] chooseEligible(int level, int replicas, List<int[]> groups, List<Slot> all) {
        SpreadRule rule = levels.get(level);
        int[] complete =
                IntStream.range(0, all.size())
                        .filter(i -> topology.canSatisfy(level + 1, groups.get(i)))
                        .toArray();
        int most = topology.mostGroups(level, replicas);
        // Count only groups that satisfy the inner minimums. Counting groups in use too could
        // change the next decision.
        long room =
                Arrays.stream(complete)
                        .mapToLong(i -> all.get(i).cap())
                        .sorted()
                        .skip(Math.max(0, complete.length - most))
                        .sum();
        if (room < replicas || !topology.mayConfine(level, complete.length, floors)) {
            return choose(rule, replicas, all);
        }
        int[] eligible =
                IntStream.range(0, all.size())
                        .filter(i -> isEligible(level, groups.get(i)))
                        .toArray();
        if (policy.avoidDisruption()) {
            most = rule.mostOf(Math.max(most, (int) groups.stream().filter(this::isInUse).count()));
        }
        var narrowed = new SpreadRule(rule.by(), rule.minGroups(), most, rule.maxSkew());
        int[] chosen =
                choose(narrowed, replicas, Arrays.stream(eligible).mapToObj(all::get).toList());
        return Arrays.stream(chosen).map(i -> eligible[i]).toArray();
    }

    /** A group in use stays eligible, so that the loss of a zone does not evacuate its region. */
    private boolean isEligible(int level, int[] group) {
        return topology.canSatisfy(level + 1, group) || isInUse(group);
    }

    private boolean staysPut(int[] clusters) {
        return policy.avoidDisruption() && isInUse(clusters);
    }

    private boolean isInUse(int[] clusters) {
        return Arrays.stream(clusters).anyMatch(standings.scene()::isAt);
    }

    private void divideAmong(SpreadRule rule, int replicas, int[] clusters, ShareSink allotment) {
        List<Slot> all = new ArrayList<>(clusters.length);
        for (int c : clusters) {
            all.add(new Slot(caps[c], standings.scene().current(c), weights[c]));
        }
        int[] chosen = choose(rule, replicas, all);
        List<Slot> slots = Arrays.stream(chosen).mapToObj(all::get).toList();
        int[] shares = divided(rule, replicas, slots);
        Levelling.level(shares, slots, rule.maxSkew());
        raise(shares, slots, Arrays.stream(chosen).map(i -> floors[clusters[i]]), replicas);
        for (int i = 0; i < chosen.length; i++) {
            allotment.add(clusters[chosen[i]], shares[i]);
        }
    }

    /**
 * Returns the indexes of the best slots that together fit the replicas. For an even division, prefers slots that each fit an equal share.
 */
    private int[] choose(SpreadRule rule, int replicas, List<Slot> slots) {
        int[] caps = slots.stream().mapToInt(Slot::cap).toArray();
        int most = rule.mostOf(caps.length);
        if (policy.division() == ReplicaRule.Division.Pack
                && policy.limits().isEmpty()
                && rule.minGroups() > 1
                && rule.maxSkew() == 0) {
            int[] packed = pack(rule.minGroups(), replicas, slots, caps);
            if (packed.length > 0 && packed.length < most) {
                return packed;
            }
        }
        if (most == caps.length) {
            return IntStream.range(0, most).toArray();
        }
        int share = division.most(replicas, most);
        if (share < replicas) {
            int[] parts = Arrays.stream(caps).map(cap -> Math.min(cap, share)).toArray();
            int[] chosen = BestSubset.choose(parts, most, replicas);
            if (Arrays.stream(chosen).map(c -> parts[c]).sum() >= replicas) {
                return chosen;
            }
        }
        return BestSubset.choose(caps, most, replicas);
    }

    /**
 * Returns the best slots if the minimum number of them fits all replicas and includes every slot in use. Otherwise returns an empty array.
 */
    private static int[] pack(int fewest, int replicas, List<Slot> slots, int[] caps) {
        int[] holders =
                IntStream.range(0, caps.length).filter(i -> slots.get(i).current() > 0).toArray();
        int[] best = BestSubset.choose(caps, Math.max(fewest, holders.length), replicas);
        boolean isEnough = Arrays.stream(best).mapToLong(i -> caps[i]).sum() >= replicas;
        boolean keepsAll = Arrays.stream(holders).allMatch(i -> Arrays.binarySearch(best, i) >= 0);
        return isEnough && keepsAll ? best : new int[0];
    }

    private int[] divided(SpreadRule rule, int replicas, List<Slot> slots) {
        int[] shares = division.divide(replicas, slots);
        Widening.widen(shares, slots, rule.minGroups());
        return shares;
    }

    private void raise(int[] shares, List<Slot> slots, IntStream floors, int replicas) {
        if (!policy.limits().isEmpty()) {
            int left = replicas - Arrays.stream(shares).sum();
            Levelling.raise(shares, slots, floors.toArray(), left);
        }
    }

    /** Sorts groups into the order in which they are chosen. */
    private List<int[]> preferred(int level, int replicas, List<int[]> groups) {
        int most = levels.get(level).mostOf(groups.size());
        List<int[]> byScore = groups;
        if (most < groups.size()) {
            int share = Math.ceilDiv(replicas, most);
            long cost = groups.stream().mapToLong(group -> trialCost(level, share, group)).sum();
            if (cost <= trialBudget) {
                trialBudget -= cost;
                byScore = ranked(groups, (group, mean) -> divide(level + 1, share, group, mean));
            }
        }
        return topology.satisfyingFirst(level + 1, byScore);
    }

    private long trialCost(int level, int share, int[] group) {
        long placed = Math.min(share, Arrays.stream(group).mapToLong(c -> caps[c]).sum());
        return group.length * (placed + GROUPING_COST) * (levels.size() - 1 - level);
    }

    private List<int[]> ranked(List<int[]> groups, BiConsumer<int[], ShareSink> trial) {
        List<ScoredGroup> scored = new ArrayList<>();
        for (int[] group : groups) {
            var mean = new MeanScore();
            trial.accept(group, mean);
            scored.add(new ScoredGroup(group, mean.inSteps()));
        }
        return scored.stream().sorted(BEST_FIRST).map(ScoredGroup::clusters).toList();
    }

    /**
 * Aggregates a group into one slot, whose capacity respects the rules from {@code level} inward.
 */
    private Slot slot(int level, int[] clusters) {
        long current = 0;
        long weight = 0;
        for (int c : clusters) {
            current += Math.min(caps[c], standings.scene().current(c));
            weight += weights[c];
        }
        return new Slot(topology.held(level, clusters, caps), whole(current), whole(weight));
    }

    private static int whole(long count) {
        return (int) Math.min(count, Integer.MAX_VALUE);
    }
}
