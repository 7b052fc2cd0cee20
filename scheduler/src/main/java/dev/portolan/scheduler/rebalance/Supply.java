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
 * The capacity that each cluster offers to the rebalancer, and the cost of using it.
 * 
 * <p>A replica costs the capacity score that it loses, which is proportional to the cluster's utilization {@code u}. Summed over all replicas, in any order, that is {@code slope * u * u / 2}. The slope is 100 points, times the policies' mean capacity weight, times the number of average pods that fill the cluster. Immutable.
 */
public final class Supply {
    private static final double POINTS = 100;

    /**
 * Only the first two resources, CPU and memory, determine utilization. The others are only limits.
 */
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

    public int size() {
        return slope.length;
    }

    /**
 * Returns the Kubernetes names of the modelled resources, CPU and memory first.
 */
    public List<String> resources() {
        return resources;
    }

    /**
 * Returns one replica's request, in the order of {@link #resources}.
 */
    public double[] taken(Demand demand) {
        return amounts(resources, demand.request().workload().request());
    }

    /**
 * Returns the amounts available to the rebalanced workloads, in the order of {@link #resources}.
 */
    public double[] offered(int cluster) {
        return offered[cluster].clone();
    }

    /**
 * Returns a cluster's allocatable amounts, in the order of {@link #resources}.
 */
    public double[] allocatable(int cluster) {
        return allocatable[cluster].clone();
    }

    /**
 * Returns twice the cost of filling an empty cluster completely.
 */
    public double slope(int cluster) {
        return slope[cluster];
    }

    /**
 * Returns true if the cluster offers enough of every resource for the load.
 */
    boolean holds(int cluster, double[] load) {
        for (int r = 0; r < load.length; r++) {
            if (load[r] > 0 && load[r] > offered[cluster][r]) {
                return false;
            }
        }
        return true;
    }

    /**
 * Returns the cost that the rebalanced workloads' load adds to a cluster; 0 for no load.
 */
    double crowding(int cluster, double[] load) {
        double full = fullness(cluster, load);
        return slope[cluster] * (full * full - base[cluster] * base[cluster]) / 2;
    }

    /**
 * Returns the higher of CPU and memory utilization, from 0 to 1.
 */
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
