package dev.portolan.scheduler.score;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.stream.IntStream;

/**
 * Prefers clusters without a firing alert. It counts only while an alert lowers a score, and a
 * tenant cannot change its weight.
 */
public final class AlertScorer implements ClusterScorer {
    private static final double MAX_SCORE = 100;

    /**
     * The full penalty outweighs the default weights of capacity, latency and stability together.
     */
    private static final double WEIGHT = 4;

    @Override
    public String name() {
        return "alerts";
    }

    @Override
    public double weight(PlacementRequest request) {
        return WEIGHT;
    }

    @Override
    public double weight(SchedulingContext context) {
        return context.fleet().hasScorePenalty() ? WEIGHT : 0;
    }

    @Override
    public double[] score(SchedulingContext context, int[] clusters) {
        return IntStream.of(clusters)
                .mapToDouble(cluster -> MAX_SCORE - context.member(cluster).scorePenalty())
                .toArray();
    }

    @Override
    public String explain(SchedulingContext context, int cluster) {
        MemberCluster member = context.member(cluster);
        int penalty = member.scorePenalty();
        return member.alertThat(actions -> penalty > 0 && actions.scorePenalty() == penalty)
                .map(alert -> alert.display() + " costs " + penalty + " points")
                .orElse("no alert lowers the score");
    }
}
