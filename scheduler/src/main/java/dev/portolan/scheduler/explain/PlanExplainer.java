package dev.portolan.scheduler.explain;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.ClusterGroup;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.scheduler.divide.ReplicaAllocation;
import dev.portolan.scheduler.filter.ClusterFilter;
import dev.portolan.scheduler.filter.FilterResult;
import dev.portolan.scheduler.filter.QuotaFilter;
import dev.portolan.scheduler.fleet.SchedulingContext;

import org.jspecify.annotations.Nullable;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;

/**
 * Builds the {@link Plan} of a scheduling decision, including its explanations. The summary is
 * formatted immediately; per-cluster verdicts are formatted only when read. Immutable.
 */
public final class PlanExplainer {
    /** The maximum number of chosen clusters in the short list of verdicts. */
    private static final int MAX_LISTED_CHOSEN = 10;

    private static final int MAX_LISTED_RUNNERS_UP = 3;

    private final ClusterRanking ranking;
    private final ReplicaAllocation allocation;
    private final SchedulingContext context;
    private final PlanSummary summary;
    private final int replicas;

    public PlanExplainer(ClusterRanking ranking, ReplicaAllocation allocation) {
        this.ranking = ranking;
        this.allocation = allocation;
        this.context = ranking.context();
        this.summary = new PlanSummary(ranking, allocation);
        this.replicas = context.request().workload().replicas();
    }

    /**
     * @param violations see {@link Plan#violations}
     */
    public Plan plan(long violations) {
        List<ClusterReplicas> clusters = new ArrayList<>();
        var requests = new HeldRequests(context, allocation);
        for (int c : allocation.chosen()) {
            clusters.add(
                    ClusterReplicas.of(
                            context.member(c).name(),
                            allocation.share(c),
                            requests.requestOn(c),
                            context.request().workload()));
        }
        List<PlacementVerdict> verdicts = new LazyVerdicts();
        SortedMap<String, Integer> refusals = summary.refusals();
        return new Plan(
                context.request().workload(),
                context.request().policy(),
                context.view().basedOn(),
                clusters,
                allocation.unplaced(),
                violations,
                isCapacityConstrained() || !requests.isEmpty(),
                verdicts,
                new LazyTopVerdicts(verdicts),
                refusals,
                summary.describe(clusters, refusals) + requests.describe());
    }

    /** Computes {@link Plan#topVerdicts} on first access. */
    private final class LazyTopVerdicts extends AbstractList<PlacementVerdict> {
        private final List<PlacementVerdict> all;
        private @Nullable List<PlacementVerdict> cached;

        LazyTopVerdicts(List<PlacementVerdict> all) {
            this.all = all;
        }

        @Override
        public PlacementVerdict get(int index) {
            return resolve().get(index);
        }

        @Override
        public int size() {
            return resolve().size();
        }

        private synchronized List<PlacementVerdict> resolve() {
            List<PlacementVerdict> top = cached;
            if (top == null) {
                top = topClusters().stream().map(all::get).toList();
                cached = top;
            }
            return top;
        }
    }

    /**
     * Returns the chosen clusters with the most replicas, followed by the best unused candidates.
     */
    private List<Integer> topClusters() {
        List<Integer> chosen = new ArrayList<>();
        List<Integer> runnersUp = new ArrayList<>();
        for (int c = 0; c < context.clusterCount(); c++) {
            if (allocation.isChosen(c)) {
                insertIntoTop(chosen, c, MAX_LISTED_CHOSEN);
            } else if (ranking.isCandidate(c)) {
                insertIntoTop(runnersUp, c, MAX_LISTED_RUNNERS_UP);
            }
        }
        chosen.addAll(runnersUp);
        return chosen;
    }

    /** Inserts a cluster into a bounded list that is sorted by replicas, then by score. */
    private void insertIntoTop(List<Integer> best, int cluster, int limit) {
        int index = best.size();
        while (index > 0 && ranksBefore(cluster, best.get(index - 1))) {
            index--;
        }
        if (index < limit) {
            best.add(index, cluster);
            if (best.size() > limit) {
                best.removeLast();
            }
        }
    }

    private boolean ranksBefore(int cluster, int other) {
        int share = allocation.share(cluster);
        int otherShare = allocation.share(other);
        return share != otherShare
                ? share > otherShare
                : ranking.totalScore(cluster) > ranking.totalScore(other);
    }

    /**
     * One verdict per cluster, created on access, because few verdicts of a large fleet are ever
     * read.
     */
    private final class LazyVerdicts extends AbstractList<PlacementVerdict> {
        private final double lowestChosenScore =
                Arrays.stream(allocation.chosen()).mapToDouble(ranking::totalScore).min().orElse(0);

        @Override
        public PlacementVerdict get(int cluster) {
            return verdict(cluster, lowestChosenScore);
        }

        @Override
        public int size() {
            return context.clusterCount();
        }
    }

    private PlacementVerdict verdict(int cluster, double lowestChosenScore) {
        boolean isChosen = allocation.isChosen(cluster);
        ClusterFilter refusedBy = ranking.filterResults().rejectedBy(cluster);
        List<PlacementVerdict.Score> scores = new ArrayList<>();
        ranking.forEachScore(
                cluster,
                (score, weight, value) ->
                        scores.add(
                                new PlacementVerdict.Score(
                                        score.name(),
                                        round(value),
                                        Math.round(weight * 100) / 100.0,
                                        score.explain(context, cluster))));
        return new PlacementVerdict(
                context.member(cluster).name(),
                allocation.share(cluster),
                isCapacityRelevant(cluster) ? context.fit().maxPods(cluster) : -1,
                round(ranking.totalScore(cluster)),
                scores,
                isChosen || refusedBy == null ? "" : refusedBy.name(),
                isChosen ? explainChosen(cluster) : explainNotChosen(cluster, lowestChosenScore));
    }

    /** Returns false for an unused cluster that was rejected before its capacity was checked. */
    private boolean isCapacityRelevant(int cluster) {
        ClusterFilter refusedBy = ranking.filterResults().rejectedBy(cluster);
        return refusedBy == null || context.isAssignedTo(cluster) || refusedBy.reportsFit();
    }

    /** Computes {@link Plan#capacityLimited}. */
    private boolean isCapacityConstrained() {
        boolean isDuplicated =
                context.request().policy().spec().replicas().mode() == ReplicaRule.Mode.Duplicate;
        for (int c = 0; c < context.clusterCount(); c++) {
            boolean awaitsEviction = allocation.share(c) > 0 && !ranking.isCandidate(c);
            boolean isFull = context.fit().maxPods(c) == 0 && isCapacityRelevant(c);
            boolean isOverQuota = ranking.filterResults().rejectedBy(c) instanceof QuotaFilter;
            if (awaitsEviction
                    || (isDuplicated && allocation.share(c) == 0 && (isFull || isOverQuota))) {
                return true;
            }
        }
        return false;
    }

    private String explainChosen(int cluster) {
        int share = allocation.share(cluster);
        return switch (ranking.filterResults().get(cluster)) {
            case ALLOW ->
                    !context.demands().hasReplicas()
                            ? "propagated here" + describeScore(cluster)
                            : "gets "
                                    + share
                                    + " of "
                                    + context.demands().replicas(cluster)
                                    + describeRequest(cluster)
                                    + describeGrowth(cluster)
                                    + describeFit(cluster)
                                    + describeScore(cluster);
            case KEEP_ONLY ->
                    "keeps "
                            + share
                            + " of its "
                            + (context.replicasOn(cluster) + context.refusedOn(cluster))
                            + " and takes no new replicas: "
                            + explainRejection(cluster);
            case EVICT, FORBID ->
                    "keeps "
                            + share
                            + " of its "
                            + context.replicasOn(cluster)
                            + ", which fit nowhere else, although "
                            + explainRejection(cluster);
        };
    }

    private String explainNotChosen(int cluster, double lowestChosenScore) {
        if (ranking.filterResults().get(cluster) != FilterResult.ALLOW) {
            int current = context.replicasOn(cluster);
            return (current > 0 ? "its " + current + " leave: " : "") + explainRejection(cluster);
        }
        if (isUnweighted(cluster)) {
            return context.request().policy().display() + " gives it no weight";
        }
        if (allocation.blockedByQuota() > 0) {
            return "held back by " + summary.explainQuota() + describeFit(cluster);
        }
        return explainUnusedCandidate(cluster)
                + describeFit(cluster)
                + String.format(
                        Locale.ROOT,
                        "; scores %.1f, the last chosen %.1f",
                        ranking.totalScore(cluster),
                        lowestChosenScore);
    }

    private String explainUnusedCandidate(int cluster) {
        PlacementPolicy policy = context.request().policy();
        List<ClusterGroup> groups = policy.spec().clusterGroups();
        if (!groups.isEmpty()
                && groups.stream()
                        .noneMatch(g -> g.clusterAffinity().allows(context.member(cluster)))) {
            return "in none of the clusterGroups of " + policy.display();
        }
        if (allocation.withheld() > 0) {
            return "all " + replicas + " replicas are required (allOrNothing)";
        }
        return allocation.unplaced() > 0
                ? policy.display()
                        + " limits the number of clusters or groups, and others have more capacity"
                : "not needed";
    }

    private boolean isUnweighted(int cluster) {
        ReplicaRule rule = context.request().policy().spec().replicas();
        return rule.mode() == ReplicaRule.Mode.Divide
                && rule.division().usesWeights()
                && !rule.weights().isEmpty()
                && rule.weights().stream()
                        .filter(weight -> weight.clusters().allows(context.member(cluster)))
                        .findFirst()
                        .map(weight -> weight.weight() == 0)
                        .orElse(true);
    }

    private String describeFit(int cluster) {
        int fits = context.fit().maxPods(cluster);
        return fits == Integer.MAX_VALUE ? "" : "; " + fits + " fit";
    }

    private String describeRequest(int cluster) {
        ResourceVector pod = context.demands().on(cluster).request();
        return pod.equals(context.request().workload().request())
                ? ""
                : ", each requesting " + pod.toResourceList() + " after overrides";
    }

    private String describeGrowth(int cluster) {
        int count = summary.replicasOnNewNodes(cluster);
        return count == 0 ? "" : ", " + count + " of them on nodes that its autoscaler has to add";
    }

    private String describeScore(int cluster) {
        double total = ranking.totalScore(cluster);
        return total == 0 ? "" : String.format(Locale.ROOT, "; scores %.1f", total);
    }

    private String explainRejection(int cluster) {
        @Nullable ClusterFilter filter = ranking.filterResults().rejectedBy(cluster);
        return filter == null ? "" : filter.explainRejection(context, cluster);
    }

    /** Rounds to one decimal, so that measurement jitter does not change the explanation. */
    private static double round(double value) {
        return Math.round(value * 10) / 10.0;
    }
}
