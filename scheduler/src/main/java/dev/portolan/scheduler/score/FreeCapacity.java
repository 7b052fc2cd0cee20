package dev.portolan.scheduler.score;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.scheduler.fleet.Room;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Locale;

/**
 * Prefers clusters with free capacity. The score is the percentage of the scarcest resource that stays free after placing the replicas.
 */
public final class FreeCapacity implements Score {
    private static final double DEFAULT_WEIGHT = 1;
    private static final double LEAST_HEFT = 0.5;
    private static final double MOST_HEFT = 1.25;

    @Override
    public String name() {
        return "capacity";
    }

    @Override
    public double weight(PlacementRequest request) {
        return request.workload().replicas() == 0
                ? 0
                : request.policy().spec().scoreWeights().capacity().orElse(DEFAULT_WEIGHT);
    }

    /**
 * Scales the weight with the pod's relative size, because a large pod takes more capacity from other workloads.
 */
    @Override
    public double weight(Scene scene) {
        double weight = weight(scene.request());
        return weight == 0
                ? 0
                : weight * Math.clamp((1 + scene.room().size()) / 2, LEAST_HEFT, MOST_HEFT);
    }

    @Override
    public double[] values(Scene scene, int[] clusters) {
        double[] values = new double[clusters.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = scene.room().percentAfter(clusters[i], pods(scene, clusters[i]));
        }
        return values;
    }

    @Override
    public String detail(Scene scene, int cluster) {
        int pods = pods(scene, cluster);
        Room.Scarcest left = scene.room().after(cluster, pods);
        return String.format(
                Locale.ROOT,
                "%.0f%% of %s free after %d pods",
                left.percent(),
                left.resource(),
                pods);
    }

    private static int pods(Scene scene, int cluster) {
        return Math.min(scene.room().fits(cluster), share(scene.request()));
    }

    /**
 * Returns the most replicas that one cluster is expected to get: an equal share in an even division, otherwise all.
 */
    private static int share(PlacementRequest request) {
        PlacementPolicy.Spec policy = request.policy().spec();
        ReplicaRule rule = policy.replicas();
        int replicas = request.workload().replicas();
        if (rule.mode() != ReplicaRule.Mode.Divide
                || rule.division() != ReplicaRule.Division.Even) {
            return replicas;
        }
        long clusters = Math.max(1, policy.spread().isEmpty() ? rule.maxClusters() : 1);
        for (SpreadRule level : policy.spread()) {
            clusters = Math.min(replicas, clusters * Math.max(1, level.maxGroups()));
        }
        return (int) Math.ceilDiv(replicas, clusters);
    }
}
