package dev.portolan.scheduler.score;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.scheduler.fleet.SchedulingContext;

/**
 * A soft scheduling preference, like a kube-scheduler score plugin. A scorer runs once per decision
 * if its weight is positive. Implementations are pure.
 */
public interface ClusterScorer {
    String name();

    /** Returns the scorer's weight for a request, or 0 if it does not apply. */
    double weight(PlacementRequest request);

    /** Returns the weight, adjusted for the other workloads in the fleet. */
    default double weight(SchedulingContext context) {
        return weight(context.request());
    }

    /**
     * Scores clusters from 0 (worst) to 100 (best).
     *
     * @param clusters the indexes of the clusters that passed the filters, ascending
     * @return one score per cluster, in the same order
     */
    double[] score(SchedulingContext context, int[] clusters);

    /** Describes the measurement behind a cluster's score, with its unit. */
    String explain(SchedulingContext context, int cluster);
}
