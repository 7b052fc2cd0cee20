package dev.portolan.scheduler;

import dev.portolan.model.policy.ClusterAffinity;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.scheduler.divide.Allotment;
import dev.portolan.scheduler.divide.Division;
import dev.portolan.scheduler.divide.Keeping;
import dev.portolan.scheduler.explain.Standings;
import dev.portolan.scheduler.filter.Ruling;
import dev.portolan.scheduler.fleet.Scene;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Assigns a workload's replicas to ranked clusters, by duplicating or dividing them as the policy says. Running replicas that fit nowhere else stay in place. One instance serves one decision.
 */
final class Allotting {
    private final Profile profile;
    private final Standings standings;
    private final Scene scene;
    private final PlacementPolicy.Spec policy;
    private final ReplicaRule rule;
    private final int replicas;
    private final int[] ranked;
    private final Allotment allotment;

    /**
 * In Duplicate mode, the replicas of clusters that get none because the quota is exhausted.
 */
    private int shutOut;

    Allotting(Profile profile, Standings standings) {
        this.profile = profile;
        this.standings = standings;
        this.scene = standings.scene();
        this.policy = scene.request().policy().spec();
        this.rule = policy.replicas();
        this.replicas = scene.request().workload().replicas();
        this.ranked = rule.avoidDisruption() ? holdersFirst() : standings.ranked();
        this.allotment = new Allotment(scene.size());
    }

    Allotment allot() {
        if (replicas == 0) {
            choosePlaces();
        } else if (rule.mode() == ReplicaRule.Mode.Duplicate) {
            duplicate(spreading());
        } else {
            divide(spreading());
            if (!scene.request().pinnedByVolumes().isEmpty()) {
                return new StatefulDivision(standings, allotment).divide(admitted());
            }
        }
        if (rule.allOrNothing() && !scene.isPlaced() && unplaced() > 0) {
            allotment.withhold();
        }
        int silent = keepWhatFitsNowhereElse() + keepRefused();
        allotment.missing(unplaced() + silent);
        return allotment;
    }

    private int[] holdersFirst() {
        int[] all = standings.ranked();
        return IntStream.concat(
                        Arrays.stream(all).filter(scene::isAt),
                        Arrays.stream(all).filter(c -> !scene.isAt(c)))
                .toArray();
    }

    /**
 * Places an object without replicas. Duplicate mode uses all candidates; Divide mode keeps the current clusters, or else takes the best one.
 */
    private void choosePlaces() {
        if (rule.mode() == ReplicaRule.Mode.Duplicate) {
            Arrays.stream(ranked).limit(most()).forEach(allotment::choose);
            return;
        }
        int[] holders = Arrays.stream(ranked).filter(scene::isAt).limit(most()).toArray();
        Arrays.stream(holders.length == 0 ? ranked : holders)
                .limit(holders.length == 0 ? 1 : holders.length)
                .forEach(allotment::choose);
    }

    /**
 * Returns the desired replica count, capped by the quotas.
 */
    private int admitted() {
        return Math.min(replicas, scene.allowance().inAll());
    }

    /**
 * Duplicates to the first cluster group that can take any replica, preferring clusters that fit a full copy.
 */
    private void duplicate(Spreading spreading) {
        int[] able = Arrays.stream(ranked).filter(c -> standings.cap(c) > 0).toArray();
        int[] wholeFirst =
                IntStream.concat(
                                Arrays.stream(able).filter(c -> standings.cap(c) >= replicas),
                                Arrays.stream(able).filter(c -> standings.cap(c) < replicas))
                        .toArray();
        for (BitSet group : groups()) {
            int[] usable = Arrays.stream(wholeFirst).filter(group::get).toArray();
            duplicateTo(spreading.select(replicas, usable));
            if (!allotment.isNowhere()) {
                return;
            }
        }
        if (scene.allowance().inAll() == 0) {
            allotment.holdBack(replicas);
        }
    }

    /**
 * Keeps the current replicas, then gives the remaining quota to the best clusters.
 */
    private void duplicateTo(int[] clusters) {
        int left = scene.allowance().inAll();
        for (int c : clusters) {
            int kept = Math.min(scene.current(c), Math.min(replicas, standings.cap(c)));
            allotment.add(c, kept);
            left -= kept;
        }
        for (int c : clusters) {
            int more = Math.min(replicas, standings.cap(c)) - allotment.share(c);
            int added = Math.min(more, left);
            allotment.add(c, added);
            left -= added;
            allotment.holdBack(more - added);
            shutOut += allotment.share(c) == 0 ? more : 0;
        }
    }

    /**
 * Fills the cluster groups in order.
 */
    private void divide(Spreading spreading) {
        for (BitSet group : groups()) {
            int[] free =
                    Arrays.stream(ranked)
                            .filter(c -> group.get(c) && !allotment.isChosen(c))
                            .toArray();
            spreading.divide(admitted() - allotment.placed(), free, allotment);
            if (isIndivisible() && !allotment.isNowhere()) {
                break;
            }
        }
        allotment.holdBack(replicas - admitted());
    }

    /**
 * Returns the policy's cluster groups in fill order, or one group of all clusters.
 */
    private List<BitSet> groups() {
        return policy.clusterGroups().isEmpty()
                ? List.of(scene.fleet().allowed(ClusterAffinity.ANY))
                : policy.clusterGroups().stream()
                        .map(group -> scene.fleet().allowed(group.clusterAffinity()))
                        .toList();
    }

    private Spreading spreading() {
        Division division = Objects.requireNonNull(profile.divisions().get(rule.division()));
        return new Spreading(
                standings,
                rule.avoidDisruption() ? new Keeping(division) : division,
                levels(),
                weights(),
                rule);
    }

    /**
 * Returns the spread rules, outermost first. The last one is always by cluster.
 */
    private List<SpreadRule> levels() {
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

    /**
 * Returns each cluster's weight from the first matching policy entry, or all ones if the policy uses no weights.
 */
    private int[] weights() {
        int[] weights = new int[scene.size()];
        if (rule.division() != ReplicaRule.Division.Weighted || rule.weights().isEmpty()) {
            Arrays.fill(weights, 1);
            return weights;
        }
        for (ReplicaRule.Weight weight : rule.weights().reversed()) {
            BitSet named = scene.fleet().allowed(weight.clusters());
            named.stream().forEach(c -> weights[c] = weight.weight());
        }
        return weights;
    }

    /**
 * Leaves replicas that fit nowhere else on their current cluster, unless it is forbidden. Prefers candidates, then clusters under eviction, then clusters that are not ready.
 * @return the number left on lost clusters; they stay assigned but count as unplaced
 */
    private int keepWhatFitsNowhereElse() {
        boolean divided =
                rule.mode() == ReplicaRule.Mode.Divide && replicas > 0 && !isIndivisible();
        if (!scene.isPlaced() || (!allotment.isNowhere() && !divided)) {
            return 0;
        }
        int missing = divided ? Math.max(0, admitted() - allotment.placed()) : Integer.MAX_VALUE;
        int silent = 0;
        for (int c : holders()) {
            int kept = Math.min(missing, Math.max(0, scene.current(c) - allotment.share(c)));
            if (kept == 0 && replicas > 0) {
                continue;
            }
            allotment.add(c, kept);
            allotment.choose(c);
            missing -= kept;
            boolean answers = scene.fleet().isReady(c) || standings.rulings().of(c).keeps();
            silent += answers ? 0 : kept;
        }
        return silent;
    }

    /**
 * Leaves refused replicas in place if no other cluster takes them, so that they start as soon as the refusal ends.
 * @return their number; they stay assigned but count as unplaced
 */
    private int keepRefused() {
        boolean divided = rule.mode() == ReplicaRule.Mode.Divide;
        int total = 0;
        for (int c : scene.stuck()) {
            boolean replaced =
                    !allotment.isChosen(c)
                            && (divided
                                    ? isIndivisible() && !allotment.isNowhere()
                                    : allotment.chosen().length >= clustersBefore());
            int missing =
                    divided
                            ? admitted() - allotment.placed()
                            : Math.min(
                                    replicas - allotment.share(c),
                                    scene.allowance().inAll() - allotment.placed());
            int kept = Math.min(missing, scene.refused(c));
            if (kept > 0 && !replaced && standings.rulings().of(c).keeps()) {
                allotment.add(c, kept);
                total += kept;
            }
        }
        return total;
    }

    private long clustersBefore() {
        return Math.min(most(), IntStream.range(0, scene.size()).filter(scene::isAt).count());
    }

    private List<Integer> holders() {
        List<Integer> holders = new ArrayList<>();
        Arrays.stream(ranked).filter(scene::isAt).forEach(holders::add);
        IntStream.range(0, scene.size())
                .filter(c -> scene.isAt(c) && standings.rulings().of(c) == Ruling.LEAVES)
                .boxed()
                .sorted(Comparator.comparing(c -> !scene.fleet().isReady(c)))
                .forEach(holders::add);
        return holders;
    }

    /**
 * Returns the number of unassigned replicas. In Duplicate mode this is the shortfall summed over the target clusters, or one full copy if nothing is placed.
 */
    private int unplaced() {
        int placed = allotment.placed();
        if (rule.mode() == ReplicaRule.Mode.Divide) {
            return Math.max(0, replicas - placed);
        }
        return placed == 0
                ? replicas
                : shutOut
                        + Arrays.stream(allotment.chosen())
                                .map(allotment::share)
                                .filter(share -> share > 0)
                                .map(share -> Math.max(0, replicas - share))
                                .sum();
    }

    private boolean isIndivisible() {
        return scene.request().workload().ref().isBatch();
    }

    private int most() {
        return rule.maxClusters() == 0 ? Integer.MAX_VALUE : rule.maxClusters();
    }
}
