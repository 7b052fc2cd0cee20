package dev.portolan.scheduler.rebalance;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.quantity.ResourceVector;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * What the clusters have for the workloads in question, and what it costs to fill them. A replica
 * pays what the score of capacity loses where it comes to: how full the cluster then is. Summed up
 * from the first replica to the last that is half the square of how full it gets, times the number
 * of replicas that fill it, whatever their order. Replicas count by the room that they take, and
 * the weight is the mean of their policies'. Immutable.
 */
public final class Supply {
    private static final double POINTS = 100;

    /** What can be scarce; the others are limits, and say nothing of how full a cluster is. */
    private static final int SCARCE = 2;

    private final List<String> resources;
    private final double[][] offered;
    private final double[][] allocatable;
    private final double[] slope;
    private final double[] base;

    private Supply(
            List<String> resources, double[][] offered, double[][] allocatable, double[] slope) {
        this.resources = resources;
        this.offered = offered;
        this.allocatable = allocatable;
        this.slope = slope;
        this.base = new double[slope.length];
        for (int c = 0; c < base.length; c++) {
            base[c] = fullness(c, new double[resources.size()]);
        }
    }

    static Supply of(FleetView view, List<Demand> demands) {
        TreeSet<String> named = new TreeSet<>();
        demands.forEach(
                demand -> named.addAll(demand.request().workload().request().toList().keySet()));
        named.removeAll(List.of("cpu", "memory"));
        List<String> resources = new ArrayList<>(List.of("cpu", "memory"));
        resources.addAll(named);

        Map<String, ResourceVector> own = own(demands);
        int size = view.members().size();
        double[][] offered = new double[size][];
        double[][] allocatable = new double[size][];
        double[] slope = new double[size];
        double[] mean = mean(resources, demands);
        double weight = weight(demands);
        for (int c = 0; c < size; c++) {
            MemberCluster.Status status = view.members().get(c).status();
            ResourceVector others =
                    view.claims()
                            .get(c)
                            .total()
                            .minus(
                                    own.getOrDefault(
                                            view.members().get(c).name().value(),
                                            ResourceVector.ZERO))
                            .max(ResourceVector.ZERO);
            ResourceVector usable = status.allocatable().minus(freeOnTaintedNodes(status));
            allocatable[c] = amounts(resources, usable);
            offered[c] = amounts(resources, usable.minus(status.foreign()).minus(others));
            double filling = Double.POSITIVE_INFINITY;
            for (int r = 0; r < SCARCE; r++) {
                filling = mean[r] > 0 ? Math.min(filling, allocatable[c][r] / mean[r]) : filling;
            }
            slope[c] = Double.isInfinite(filling) ? 0 : POINTS * weight * filling;
        }
        return new Supply(List.copyOf(resources), offered, allocatable, slope);
    }

    private static ResourceVector freeOnTaintedNodes(MemberCluster.Status status) {
        return status.nodeShapes().stream()
                .filter(shape -> !status.poolOf(shape).taints().isEmpty())
                .map(shape -> shape.free().times(shape.count()))
                .reduce(ResourceVector.ZERO, ResourceVector::plus);
    }

    /** Returns the resources that these workloads hold, by cluster name. */
    private static Map<String, ResourceVector> own(List<Demand> demands) {
        Map<String, ResourceVector> own = new HashMap<>();
        for (Demand demand : demands) {
            Map<String, ResourceVector> held = new HashMap<>();
            demand.request().current().ifPresent(placement -> note(placement, held));
            held.forEach((cluster, amount) -> own.merge(cluster, amount, ResourceVector::plus));
        }
        return own;
    }

    private static void note(Placement placement, Map<String, ResourceVector> held) {
        placement
                .spec()
                .clusters()
                .forEach(share ->
                        held.put(
                                share.cluster().value(),
                                placement.spec().request().times(share.replicas())));
        placement
                .status()
                .clusters()
                .forEach(seen ->
                        held.merge(seen.cluster().value(), seen.observed(), ResourceVector::max));
    }

    private static double[] mean(List<String> resources, List<Demand> demands) {
        double[] mean = new double[resources.size()];
        double replicas = demands.stream().mapToInt(Demand::replicas).sum();
        for (Demand demand : demands) {
            double[] each = amounts(resources, demand.request().workload().request());
            for (int r = 0; r < mean.length; r++) {
                mean[r] += each[r] * demand.replicas() / replicas;
            }
        }
        return mean;
    }

    private static double weight(List<Demand> demands) {
        double replicas = demands.stream().mapToInt(Demand::replicas).sum();
        return demands.stream()
                .mapToDouble(demand -> demand.capacityWeight() * demand.replicas() / replicas)
                .sum();
    }

    private static double[] amounts(List<String> resources, ResourceVector vector) {
        return resources.stream().mapToDouble(vector::amount).toArray();
    }

    /** How many clusters there are. */
    public int size() {
        return slope.length;
    }

    /** The resources that count, by their Kubernetes names; cpu and memory come first. */
    public List<String> resources() {
        return resources;
    }

    /** What one replica takes, in the order of the resources. */
    public double[] taken(Demand demand) {
        return amounts(resources, demand.request().workload().request());
    }

    /** What a cluster has for the workloads in question, in the order of the resources. */
    public double[] offered(int cluster) {
        return offered[cluster].clone();
    }

    /** What a cluster has in all, in the order of the resources. */
    public double[] allocatable(int cluster) {
        return allocatable[cluster].clone();
    }

    /** What it costs to fill a cluster from nothing to the brim, times two. */
    public double slope(int cluster) {
        return slope[cluster];
    }

    /** Whether so much fits, resource by resource. */
    boolean holds(int cluster, double[] load) {
        for (int r = 0; r < load.length; r++) {
            if (load[r] > 0 && load[r] > offered[cluster][r]) {
                return false;
            }
        }
        return true;
    }

    /**
     * The cost of a cluster that holds so much of the workloads in question: 0 where it is nothing.
     */
    double crowding(int cluster, double[] load) {
        double full = fullness(cluster, load);
        return slope[cluster] * (full * full - base[cluster] * base[cluster]) / 2;
    }

    /** How full a cluster is of what is scarcest there, from 0 to 1. */
    private double fullness(int cluster, double[] load) {
        double fullest = 0;
        for (int r = 0; r < SCARCE; r++) {
            double all = allocatable[cluster][r];
            if (all > 0) {
                fullest = Math.max(fullest, 1 - (offered[cluster][r] - load[r]) / all);
            }
        }
        return fullest;
    }
}
