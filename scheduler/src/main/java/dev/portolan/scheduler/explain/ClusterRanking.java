package dev.portolan.scheduler.explain;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.ClusterGroup;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.scheduler.filter.ClusterFilter;
import dev.portolan.scheduler.filter.FilterResult;
import dev.portolan.scheduler.filter.FilterResults;
import dev.portolan.scheduler.fleet.SchedulingContext;
import dev.portolan.scheduler.score.ClusterScorer;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The filter results and scores of all clusters for one scheduling decision. Clusters are
 * identified by fleet index. Immutable.
 */
public final class ClusterRanking {
    private static final int INDEX_BITS = 20;

    /** Scores are rounded to 10^-8 for ranking. The cluster name breaks ties. */
    private static final double SCORE_SCALE = 1e8;

    private static final double MAX_SCORE = 100;

    private final SchedulingContext context;
    private final FilterResults filterResults;
    private final List<ClusterScorer> scorers;
    private final double[] weights;

    /** The clusters that passed the filters, ascending. The score arrays use the same order. */
    private final int[] candidates;

    private final double[][] values;
    private final double[] totals;

    private ClusterRanking(
            SchedulingContext context, FilterResults filterResults, List<ClusterScorer> scorers) {
        this.context = context;
        this.filterResults = filterResults;
        this.scorers = scorers;
        this.weights = scorers.stream().mapToDouble(scorer -> scorer.weight(context)).toArray();
        this.candidates = findCandidates();
        this.values = new double[scorers.size()][];
        this.totals = new double[candidates.length];
        double totalWeight = Arrays.stream(weights).sum();
        for (int s = 0; s < values.length; s++) {
            if (weights[s] > 0) {
                values[s] = scorers.get(s).score(context, candidates);
                for (int i = 0; i < totals.length; i++) {
                    totals[i] += weights[s] * values[s][i] / totalWeight;
                }
            }
        }
    }

    public static ClusterRanking of(
            SchedulingContext context, List<ClusterFilter> filters, List<ClusterScorer> scorers) {
        return new ClusterRanking(context, FilterResults.evaluate(context, filters), scorers);
    }

    private int[] findCandidates() {
        int[] found = new int[context.clusterCount()];
        int count = 0;
        for (int c = 0; c < found.length; c++) {
            if (isCandidate(c)) {
                found[count] = c;
                count++;
            }
        }
        return Arrays.copyOf(found, count);
    }

    public SchedulingContext context() {
        return context;
    }

    public FilterResults filterResults() {
        return filterResults;
    }

    /** Returns the reason of the filter that rejected a cluster, or the empty string. */
    String explainRejection(int cluster) {
        ClusterFilter filter = filterResults.rejectedBy(cluster);
        return filter == null ? "" : filter.explainRejection(context, cluster);
    }

    /**
     * Returns the rule or failure that leaves a candidate unused whatever its score, if there is
     * one.
     */
    Optional<String> explainIdle(int cluster) {
        if (context.hasFailedOn(cluster)) {
            return Optional.of("no replica stayed ready in " + context.member(cluster).name());
        }
        return explainLeftOut(cluster);
    }

    /** Returns the reason why the policy's weights or groups never give a cluster a replica. */
    Optional<String> explainLeftOut(int cluster) {
        PlacementPolicy policy = context.request().policy();
        MemberCluster member = context.member(cluster);
        if (policy.spec().replicas().hasWeights() && context.preferences().weight(cluster) == 0) {
            return Optional.of(policy.display() + " gives " + member.name() + " no weight");
        }
        List<ClusterGroup> groups = policy.spec().clusterGroups();
        return groups.isEmpty()
                        || groups.stream().anyMatch(group -> group.clusterAffinity().allows(member))
                ? Optional.empty()
                : Optional.of(
                        member.name() + " is in none of the clusterGroups of " + policy.display());
    }

    /** Returns true if the cluster may take the workload, or already has it and may keep it. */
    public boolean isCandidate(int cluster) {
        FilterResult result = filterResults.get(cluster);
        return result == FilterResult.ALLOW
                || (result == FilterResult.KEEP_ONLY && context.isAssignedTo(cluster));
    }

    /**
     * Returns the maximum replicas for a cluster. A candidate's current replicas always count as
     * fitting.
     */
    public int maxReplicas(int cluster) {
        return switch (filterResults.get(cluster)) {
            case ALLOW ->
                    Math.max(
                            Math.min(
                                    context.fit().maxPods(cluster), context.quota().maxOn(cluster)),
                            context.replicasOn(cluster));
            case KEEP_ONLY -> context.replicasOn(cluster);
            case EVICT, FORBID -> 0;
        };
    }

    /** Returns the part of {@link #maxReplicas} that is assigned already or needs no new nodes. */
    public int maxWithoutGrowth(int cluster) {
        return Math.min(
                maxReplicas(cluster),
                Math.max(
                        context.fit().maxPodsOnExistingNodes(cluster),
                        context.replicasOn(cluster)));
    }

    /** Returns the candidates by descending score, then by name. */
    public int[] ranked() {
        long[] keys = new long[candidates.length];
        for (int i = 0; i < keys.length; i++) {
            long scoreDeficit = Math.round((MAX_SCORE - totals[i]) * SCORE_SCALE);
            keys[i] = scoreDeficit << INDEX_BITS | candidates[i];
        }
        Arrays.sort(keys);
        int[] ranked = new int[keys.length];
        for (int i = 0; i < ranked.length; i++) {
            ranked[i] = (int) (keys[i] & ((1 << INDEX_BITS) - 1));
        }
        return ranked;
    }

    /**
     * Returns the weighted mean of a cluster's scores, from 0 to 100, or 0 if it is not a
     * candidate.
     */
    public double totalScore(int cluster) {
        int index =
                candidates.length == context.clusterCount()
                        ? cluster
                        : Arrays.binarySearch(candidates, cluster);
        return index < 0 ? 0 : totals[index];
    }

    /** Returns the name of the score that gives one candidate its largest lead over another. */
    String largestLead(int cluster, int other) {
        int first = Arrays.binarySearch(candidates, cluster);
        int second = Arrays.binarySearch(candidates, other);
        return IntStream.range(0, weights.length)
                .filter(s -> weights[s] > 0)
                .boxed()
                .max(
                        Comparator.comparingDouble(
                                s -> weights[s] * (values[s][first] - values[s][second])))
                .map(s -> scorers.get(s).name())
                .orElseThrow();
    }

    /** Receives each of a candidate's scores that has a positive weight. */
    interface ScoreVisitor {
        void visit(ClusterScorer scorer, double weight, double value);
    }

    void forEachScore(int cluster, ScoreVisitor visitor) {
        int index = Arrays.binarySearch(candidates, cluster);
        for (int s = 0; index >= 0 && s < weights.length; s++) {
            if (weights[s] > 0) {
                visitor.visit(scorers.get(s), weights[s], values[s][index]);
            }
        }
    }
}
