package dev.portolan.scheduler.score;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.scheduler.fleet.Scene;

/**
 * Prefers the clusters that already have the workload, so that it moves only for a clear gain in other scores. With the default weights, a move must gain more than 25 latency points.
 */
public final class Stability implements Score {
    private static final double DEFAULT_WEIGHT = 0.5;

    @Override
    public String name() {
        return "stability";
    }

    @Override
    public double weight(PlacementRequest request) {
        return request.current().isEmpty()
                ? 0
                : request.policy().spec().scoreWeights().stability().orElse(DEFAULT_WEIGHT);
    }

    @Override
    public double[] values(Scene scene, int[] clusters) {
        double[] values = new double[clusters.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = scene.isAt(clusters[i]) ? 100 : 0;
        }
        return values;
    }

    @Override
    public String detail(Scene scene, int cluster) {
        return scene.isAt(cluster)
                ? "holds " + scene.current(cluster) + " replicas"
                : "holds no replicas";
    }
}
