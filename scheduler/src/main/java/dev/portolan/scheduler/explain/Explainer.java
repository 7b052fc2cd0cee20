package dev.portolan.scheduler.explain;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.Verdict;
import dev.portolan.model.policy.ClusterGroup;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.scheduler.divide.Allotment;
import dev.portolan.scheduler.filter.CapacityFilter;
import dev.portolan.scheduler.filter.Filter;
import dev.portolan.scheduler.filter.QuotaFilter;
import dev.portolan.scheduler.filter.Ruling;
import dev.portolan.scheduler.fleet.Scene;

import org.jspecify.annotations.Nullable;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds the {@link Plan} of a scheduling decision, including its explanations. The summary is formatted immediately; per-cluster verdicts are formatted only when read. Immutable.
 */
public final class Explainer {
    /**
 * The maximum number of chosen clusters in the short list of verdicts.
 */
    private static final int CHOSEN = 10;

    private static final int RUNNERS_UP = 3;

    private final Standings standings;
    private final Allotment allotment;
    private final Scene scene;
    private final int replicas;

    public Explainer(Standings standings, Allotment allotment) {
        this.standings = standings;
        this.allotment = allotment;
        this.scene = standings.scene();
        this.replicas = scene.request().workload().replicas();
    }

    /**
 * @param broken see {@link Plan#broken}
 */
    public Plan plan(long broken) {
        List<ClusterReplicas> clusters = new ArrayList<>();
        for (int c : allotment.chosen()) {
            clusters.add(new ClusterReplicas(scene.member(c).name(), allotment.share(c)));
        }
        List<Verdict> verdicts = new Verdicts();
        SortedMap<String, Integer> refusals = refusals();
        return new Plan(
                scene.request().workload(),
                scene.request().policy(),
                scene.view().basedOn(),
                clusters,
                allotment.unplaced(),
                broken,
                isCramped(),
                verdicts,
                new Foremost(verdicts),
                refusals,
                summary(clusters, refusals));
    }

    /**
 * Computes {@link Plan#foremost} on first access.
 */
    private final class Foremost extends AbstractList<Verdict> {
        private final List<Verdict> all;
        private @Nullable List<Verdict> found;

        Foremost(List<Verdict> all) {
            this.all = all;
        }

        @Override
        public Verdict get(int index) {
            return found().get(index);
        }

        @Override
        public int size() {
            return found().size();
        }

        private synchronized List<Verdict> found() {
            List<Verdict> known = found;
            if (known == null) {
                known = foremost().stream().map(all::get).toList();
                found = known;
            }
            return known;
        }
    }

    /**
 * Returns the chosen clusters with the most replicas, followed by the best unused candidates.
 */
    private List<Integer> foremost() {
        List<Integer> chosen = new ArrayList<>();
        List<Integer> runnersUp = new ArrayList<>();
        for (int c = 0; c < scene.size(); c++) {
            if (allotment.isChosen(c)) {
                keepBest(chosen, c, CHOSEN);
            } else if (standings.isCandidate(c)) {
                keepBest(runnersUp, c, RUNNERS_UP);
            }
        }
        chosen.addAll(runnersUp);
        return chosen;
    }

    /**
 * Inserts a cluster into a bounded list that is sorted by replicas, then by score.
 */
    private void keepBest(List<Integer> best, int cluster, int most) {
        int place = best.size();
        while (place > 0 && isBefore(cluster, best.get(place - 1))) {
            place--;
        }
        if (place < most) {
            best.add(place, cluster);
            if (best.size() > most) {
                best.removeLast();
            }
        }
    }

    private boolean isBefore(int cluster, int other) {
        int share = allotment.share(cluster);
        int others = allotment.share(other);
        return share != others ? share > others : standings.total(cluster) > standings.total(other);
    }

    /**
 * One verdict per cluster, created on access, because few verdicts of a large fleet are ever read.
 */
    private final class Verdicts extends AbstractList<Verdict> {
        private final double lastChosen =
                Arrays.stream(allotment.chosen()).mapToDouble(standings::total).min().orElse(0);

        @Override
        public Verdict get(int cluster) {
            return verdict(cluster, lastChosen);
        }

        @Override
        public int size() {
            return scene.size();
        }
    }

    private Verdict verdict(int cluster, double lastChosen) {
        boolean isChosen = allotment.isChosen(cluster);
        Filter refusedBy = standings.rulings().by(cluster);
        List<Verdict.Score> scores = new ArrayList<>();
        standings.tell(
                cluster,
                (score, weight, value) ->
                        scores.add(
                                new Verdict.Score(
                                        score.name(),
                                        round(value),
                                        Math.round(weight * 100) / 100.0,
                                        score.detail(scene, cluster))));
        return new Verdict(
                scene.member(cluster).name(),
                allotment.share(cluster),
                isCounted(cluster) ? scene.room().fits(cluster) : -1,
                round(standings.total(cluster)),
                scores,
                isChosen || refusedBy == null ? "" : refusedBy.name(),
                isChosen ? whyChosen(cluster) : whyNot(cluster, lastChosen));
    }

    /**
 * Returns false for an unused cluster that was rejected for a reason other than capacity.
 */
    private boolean isCounted(int cluster) {
        Filter refusedBy = standings.rulings().by(cluster);
        return refusedBy == null || scene.isAt(cluster) || refusedBy instanceof CapacityFilter;
    }

    /**
 * Computes {@link Plan#cramped}.
 */
    private boolean isCramped() {
        boolean isDuplicated =
                scene.request().policy().spec().replicas().mode() == ReplicaRule.Mode.Duplicate;
        for (int c = 0; c < scene.size(); c++) {
            boolean inNeed = allotment.share(c) > 0 && !standings.isCandidate(c);
            boolean isFull = scene.room().fits(c) == 0 && isCounted(c);
            boolean isOverQuota = standings.rulings().by(c) instanceof QuotaFilter;
            if (inNeed || (isDuplicated && allotment.share(c) == 0 && (isFull || isOverQuota))) {
                return true;
            }
        }
        return false;
    }

    private String whyChosen(int cluster) {
        int share = allotment.share(cluster);
        return switch (standings.rulings().of(cluster)) {
            case ADMITS ->
                    replicas == 0
                            ? "propagated here" + scored(cluster)
                            : "gets " + share + " of " + replicas + room(cluster) + scored(cluster);
            case STAYS ->
                    "keeps " + share + " of its " + (scene.current(cluster) + scene.refused(cluster)) + " and takes no new replicas: " + refusal(cluster);
            case LEAVES, BARRED ->
                    "keeps " + share + " of its " + scene.current(cluster) + ", which fit nowhere else, although " + refusal(cluster);
        };
    }

    private String whyNot(int cluster, double lastChosen) {
        if (standings.rulings().of(cluster) != Ruling.ADMITS) {
            int current = scene.current(cluster);
            return (current > 0 ? "its " + current + " leave: " : "") + refusal(cluster);
        }
        if (isUnweighted(cluster)) {
            return scene.request().policy().display() + " gives it no weight";
        }
        if (allotment.heldBack() > 0) {
            return "held back by " + heldBack() + room(cluster);
        }
        return whyLeftOut(cluster)
                + room(cluster)
                + String.format(
                        Locale.ROOT,
                        "; scores %.1f, the last chosen %.1f",
                        standings.total(cluster),
                        lastChosen);
    }

    /**
 * Describes the limiting quota and how many of the desired replicas it admits.
 */
    private String heldBack() {
        int wanted = allotment.placed() + allotment.withheld() + allotment.heldBack();
        return scene.allowance().refusal(Math.max(replicas, wanted));
    }

    private String whyLeftOut(int cluster) {
        PlacementPolicy policy = scene.request().policy();
        List<ClusterGroup> groups = policy.spec().clusterGroups();
        if (!groups.isEmpty()
                && groups.stream()
                        .noneMatch(g -> g.clusterAffinity().allows(scene.member(cluster)))) {
            return "in none of the clusterGroups of " + policy.display();
        }
        if (allotment.withheld() > 0) {
            return "all " + replicas + " replicas are required (allOrNothing)";
        }
        return allotment.unplaced() > 0
                ? policy.display() + " limits the number of clusters or groups, and others have more capacity"
                : "not needed";
    }

    private boolean isUnweighted(int cluster) {
        ReplicaRule rule = scene.request().policy().spec().replicas();
        return rule.mode() == ReplicaRule.Mode.Divide
                && rule.division() == ReplicaRule.Division.Weighted
                && !rule.weights().isEmpty()
                && rule.weights().stream()
                        .filter(weight -> weight.clusters().allows(scene.member(cluster)))
                        .findFirst()
                        .map(weight -> weight.weight() == 0)
                        .orElse(true);
    }

    private String room(int cluster) {
        int fits = scene.room().fits(cluster);
        return fits == Integer.MAX_VALUE ? "" : "; " + fits + " fit";
    }

    private String scored(int cluster) {
        double total = standings.total(cluster);
        return total == 0 ? "" : String.format(Locale.ROOT, "; scores %.1f", total);
    }

    private String refusal(int cluster) {
        @Nullable Filter filter = standings.rulings().by(cluster);
        return filter == null ? "" : filter.refusal(scene, cluster);
    }

    private String summary(List<ClusterReplicas> clusters, SortedMap<String, Integer> refusals) {
        StringBuilder words = new StringBuilder();
        if (allotment.withheld() > 0) {
            words.append("all ").append(replicas).append(" replicas are required (allOrNothing), but only ");
            words.append(allotment.withheld()).append(" can be placed");
        } else if (clusters.isEmpty()) {
            words.append(scene.size() == 0 ? "there are no clusters" : whyNowhere());
        } else {
            words.append(how());
            String separator = ": ";
            for (ClusterReplicas share : clusters) {
                words.append(separator).append(share.cluster());
                if (replicas > 0) {
                    words.append(' ').append(share.replicas());
                }
                separator = ", ";
            }
            if (allotment.unplaced() > 0) {
                words.append("; ").append(allotment.unplaced()).append(" unplaced");
            }
        }
        if (allotment.heldBack() > 0) {
            words.append("; ").append(heldBack());
        }
        String separator = "; refused by ";
        for (var refusal : refusals.entrySet()) {
            words.append(separator)
                    .append(refusal.getKey())
                    .append(": ")
                    .append(refusal.getValue());
            separator = ", ";
        }
        return words.toString();
    }

    private String whyNowhere() {
        Set<Filter> asked = new HashSet<>();
        for (int c = 0; c < scene.size(); c++) {
            Filter filter = standings.rulings().by(c);
            String awaited = filter != null && asked.add(filter) ? filter.awaits(scene) : "";
            if (!awaited.isEmpty()) {
                return awaited;
            }
        }
        return "fits nowhere";
    }

    /**
 * Counts the rejected clusters by filter name, except clusters that keep the workload anyway.
 */
    private SortedMap<String, Integer> refusals() {
        TreeMap<String, Integer> refusals = new TreeMap<>();
        standings.rulings().countInto(refusals);
        for (int c : allotment.chosen()) {
            Filter filter = standings.rulings().by(c);
            if (filter != null) {
                refusals.merge(filter.name(), -1, Integer::sum);
            }
        }
        refusals.values().removeIf(count -> count == 0);
        return refusals;
    }

    private String how() {
        ReplicaRule rule = scene.request().policy().spec().replicas();
        if (replicas == 0) {
            return "propagated to";
        }
        return rule.mode() == ReplicaRule.Mode.Duplicate
                ? replicas + " replicas on each"
                : replicas
                        + " replicas, "
                        + switch (rule.division()) {
                            case Weighted -> "divided by weight";
                            case Capacity -> "divided by free capacity";
                            case Pack -> "packed";
                            case Even -> "divided evenly";
                        };
    }

    /**
 * Rounds to one decimal, so that measurement jitter does not change the explanation.
 */
    private static double round(double value) {
        return Math.round(value * 10) / 10.0;
    }
}
