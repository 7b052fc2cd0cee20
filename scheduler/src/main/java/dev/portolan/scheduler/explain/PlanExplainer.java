package dev.portolan.scheduler.explain;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.MessageText;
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
import java.util.Optional;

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

    public PlanExplainer(ClusterRanking ranking, ReplicaAllocation allocation) {
        this.ranking = ranking;
        this.allocation = allocation;
        this.context = ranking.context();
        this.summary = new PlanSummary(ranking, allocation);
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

        return new Plan(
                context.request().workload(),
                context.request().policy(),
                context.view().basedOn(),
                clusters,
                allocation.unplaced(),
                violations,
                isCapacityConstrained() || !requests.isEmpty(),
                tightClusters(),
                verdicts,
                new LazyTopVerdicts(verdicts),
                summary.refusals(),
                summary.describe(clusters) + requests.describe(),
                context.request()
                        .current()
                        .map(current -> new MoveCauses(ranking, allocation, current).describe())
                        .orElse(""),
                allocation.ordinals(),
                !requests.isEmpty(),
                allocation.blockedByQuota() == 0
                        ? List.of()
                        : context.request().quotas().stream()
                                .map(QuotaLimit::hard)
                                .distinct()
                                .toList(),
                summary.awaitingNodes());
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
        var verdict =
                new PlacementVerdict(
                        context.member(cluster).name(),
                        allocation.share(cluster),
                        isCapacityRelevant(cluster)
                                ? Optional.of(context.fit().maxPods(cluster))
                                : Optional.empty(),
                        round(ranking.totalScore(cluster)),
                        scores,
                        isChosen || refusedBy == null ? "" : refusedBy.name(),
                        isChosen
                                ? explainChosen(cluster)
                                : explainNotChosen(cluster, lowestChosenScore));
        return isChosen || context.isAssignedTo(cluster)
                ? verdict
                : ranking.explainLeftOut(cluster).map(verdict::leftOut).orElse(verdict);
    }

    /** Returns false for an unused cluster that was rejected before its capacity was checked. */
    private boolean isCapacityRelevant(int cluster) {
        ClusterFilter refusedBy = ranking.filterResults().rejectedBy(cluster);
        return refusedBy == null || context.isAssignedTo(cluster) || refusedBy.reportsFit();
    }

    private List<ClusterName> tightClusters() {
        List<ClusterName> tight = new ArrayList<>();
        for (int c = 0; c < context.clusterCount(); c++) {
            if (isCapacityRelevant(c) && context.fit().maxPods(c) < context.demands().replicas(c)) {
                tight.add(context.member(c).name());
            }
        }
        return tight;
    }

    /** Computes {@link Plan#capacityLimited}. */
    private boolean isCapacityConstrained() {
        boolean isDuplicated =
                context.request().policy().spec().replicas().mode() == ReplicaRule.Mode.Duplicate;
        for (int c = 0; c < context.clusterCount(); c++) {
            boolean awaitsEviction =
                    allocation.share(c) > 0 && (!ranking.isCandidate(c) || context.hasFailedOn(c));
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
                                    + MessageText.count(
                                            context.demands().replicas(cluster), "replica")
                                    + describeMinimum(cluster)
                                    + describeRequest(cluster)
                                    + describeGrowth(cluster)
                                    + describeFit(cluster)
                                    + describeScore(cluster);
            case KEEP_ONLY ->
                    describeKept(cluster)
                            + " and takes no new ones, because "
                            + ranking.explainRejection(cluster);
            case EVICT, FORBID ->
                    describeKept(cluster)
                            + " for lack of another place, although "
                            + ranking.explainRejection(cluster);
        };
    }

    private String describeKept(int cluster) {
        if (!context.demands().hasReplicas()) {
            return "keeps its copy";
        }
        int share = allocation.share(cluster);
        int before = context.replicasOn(cluster) + context.refusedOn(cluster);
        return (share == before ? "keeps " : "keeps " + share + " of ")
                + MessageText.count(before, "replica");
    }

    /** Names the policy's minimum where a share does not exceed it. */
    private String describeMinimum(int cluster) {
        int min =
                context.request().policy().spec().replicas().hasBounds()
                        ? context.preferences().min(cluster)
                        : 0;
        if (min == 0 || allocation.share(cluster) > min) {
            return "";
        }
        return allocation.share(cluster) == min
                ? ", which is the policy's min"
                : ", fewer than the policy's min of " + min;
    }

    private String explainNotChosen(int cluster, double lowestChosenScore) {
        if (ranking.filterResults().get(cluster) == FilterResult.ALLOW) {
            return ranking.explainIdle(cluster)
                    .orElseGet(() -> explainUnusedCandidate(cluster, lowestChosenScore));
        }
        int current = context.replicasOn(cluster);
        String rejection = ranking.explainRejection(cluster);
        return current == 0
                ? rejection
                : MoveCauses.departure(current, context.member(cluster).name(), rejection);
    }

    private String explainUnusedCandidate(int cluster, double lowestChosenScore) {
        if (allocation.blockedByQuota() > 0) {
            return "gets no replicas, because " + summary.explainQuota() + describeFit(cluster);
        }
        if (allocation.withheld() > 0) {
            return summary.explainAllOrNothing() + describeFit(cluster);
        }
        String cause =
                allocation.unplaced() > 0
                        ? context.request().policy().display()
                                + " limits the number of clusters or groups, and others have more"
                                + " capacity"
                        : "not needed";
        return cause
                + describeFit(cluster)
                + "; scores "
                + roundToTenths(ranking.totalScore(cluster))
                + ", and the chosen clusters at least "
                + roundToTenths(lowestChosenScore);
    }

    private static double roundToTenths(double score) {
        return Math.round(10 * score) / 10.0;
    }

    private String describeFit(int cluster) {
        int fits = context.fit().maxPods(cluster);
        return fits == Integer.MAX_VALUE
                ? ""
                : "; has room for " + MessageText.count(fits, "replica");
    }

    private String describeRequest(int cluster) {
        ResourceVector pod = context.demands().on(cluster).request();
        return pod.equals(context.request().workload().request())
                ? ""
                : ", each requesting "
                        + MessageText.list(pod.displayRequests())
                        + " in this member";
    }

    private String describeGrowth(int cluster) {
        int count = summary.replicasOnNewNodes(cluster);
        return count == 0 ? "" : ", " + count + " of them on nodes that its autoscaler has to add";
    }

    private String describeScore(int cluster) {
        double total = ranking.totalScore(cluster);
        return total == 0 ? "" : String.format(Locale.ROOT, "; scores %.1f", total);
    }

    /** Rounds to one decimal, so that measurement jitter does not change the explanation. */
    private static double round(double value) {
        return Math.round(value * 10) / 10.0;
    }
}
