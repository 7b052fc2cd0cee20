package dev.portolan.scheduler.score;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.LatencyRule;
import dev.portolan.scheduler.fleet.Distances;
import dev.portolan.scheduler.fleet.Scene;

import java.util.List;

/**
 * Prefers clusters with low latency to the clients that the policy declares.
 */
public final class ClientLatency implements Score {
    static final double DEFAULT_WEIGHT = 2;

    @Override
    public String name() {
        return "latency-to-clients";
    }

    @Override
    public double weight(PlacementRequest request) {
        return clients(request).isEmpty()
                ? 0
                : request.policy().spec().scoreWeights().latency().orElse(DEFAULT_WEIGHT);
    }

    @Override
    public double[] values(Scene scene, int[] clusters) {
        Distances distances = distances(scene);
        double[] values = new double[clusters.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = distances.score(clusters[i]);
        }
        return values;
    }

    @Override
    public String detail(Scene scene, int cluster) {
        return distances(scene).print(cluster) + " to " + clients(scene.request()).size() + " declared clients, weighted mean";
    }

    private static List<LatencyRule.Client> clients(PlacementRequest request) {
        return request.policy().spec().latency().clients();
    }

    private static Distances distances(Scene scene) {
        return scene.fleet().roundTrips().from(clients(scene.request()));
    }
}
