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
 * <p>Costs are in the scheduler's score points. Its capacity score falls from 100 on an empty
 * cluster to 0 on a full one, so each replica loses points in proportion to the cluster's
 * utilization {@code u}. Summed over all replicas, in any order, that is {@code slope * u * u / 2}.
 * The slope is 100 points, times the mean weight that the policies give this score, times the
 * number of average pods that fill the cluster. Immutable.
 */
public final class ClusterSupply {
    private static final double MAX_SCORE = 100;

    /**
     * Only the first two resources, CPU and memory, determine utilization. The others are only
     * limits.
     */
    private static final int SCORED_RESOURCES = 2;

    private final List<String> resources;
    private final double[][] offered;
    private final double[][] allocatable;
    private final double[] slope;
    private final double[] baseUtilization;

    private ClusterSupply(
            List<String> resources, double[][] offered, double[][] allocatable, double[] slope) {
        this.resources = resources;
        this.offered = offered;
        this.allocatable = allocatable;
        this.slope = slope;
        this.baseUtilization = new double[slope.length];
        for (int c = 0; c < baseUtilization.length; c++) {
            baseUtilization[c] = utilization(c, new double[resources.size()]);
        }
    }

    static ClusterSupply of(FleetView view, List<WorkloadDemand> demands) {
        TreeSet<String> otherResources = new TreeSet<>();
        for (WorkloadDemand demand : demands) {
            otherResources.addAll(demand.request().workload().request().toResourceList().keySet());
            for (int c : demand.demands().overridden()) {
                otherResources.addAll(demand.demands().on(c).request().toResourceList().keySet());
            }
        }
        otherResources.removeAll(List.of("cpu", "memory"));
        List<String> resources = new ArrayList<>(List.of("cpu", "memory"));
        resources.addAll(otherResources);

        Map<String, ResourceVector> reserved = reservedByCluster(demands);
        int clusterCount = view.members().size();
        double[][] offered = new double[clusterCount][];
        double[][] allocatable = new double[clusterCount][];
        double[] slope = new double[clusterCount];
        double[] meanRequest = meanRequest(resources, demands);
        double weight = meanCapacityWeight(demands);
        for (int c = 0; c < clusterCount; c++) {
            MemberCluster.Status status = view.members().get(c).status();
            ResourceVector own =
                    reserved.getOrDefault(
                            view.members().get(c).name().value(), ResourceVector.ZERO);
            ResourceVector reservedByOthers =
                    view.reservedCapacity().get(c).total().minus(own).max(ResourceVector.ZERO);
            ResourceVector usable = status.allocatable().minus(freeOnTaintedNodes(status));
            allocatable[c] = amounts(resources, usable);
            offered[c] = amounts(resources, usable.minus(status.foreign()).minus(reservedByOthers));
            double podsToFill = Double.POSITIVE_INFINITY;
            for (int r = 0; r < SCORED_RESOURCES; r++) {
                podsToFill =
                        meanRequest[r] > 0
                                ? Math.min(podsToFill, allocatable[c][r] / meanRequest[r])
                                : podsToFill;
            }
            slope[c] = Double.isInfinite(podsToFill) ? 0 : MAX_SCORE * weight * podsToFill;
        }
        return new ClusterSupply(List.copyOf(resources), offered, allocatable, slope);
    }

    private static ResourceVector freeOnTaintedNodes(MemberCluster.Status status) {
        return status.nodeShapes().stream()
                .filter(shape -> !status.poolOf(shape).taints().isEmpty())
                .map(shape -> shape.free().times(shape.count()))
                .reduce(ResourceVector.ZERO, ResourceVector::plus);
    }

    /** Returns the resources that these workloads hold, by cluster name. */
    private static Map<String, ResourceVector> reservedByCluster(List<WorkloadDemand> demands) {
        Map<String, ResourceVector> reserved = new HashMap<>();
        for (WorkloadDemand demand : demands) {
            Map<String, ResourceVector> byCluster = new HashMap<>();
            demand.request()
                    .current()
                    .ifPresent(placement -> addReservations(placement, byCluster));
            byCluster.forEach(
                    (cluster, amount) -> reserved.merge(cluster, amount, ResourceVector::plus));
        }
        return reserved;
    }

    private static void addReservations(
            Placement placement, Map<String, ResourceVector> byCluster) {
        for (var share : placement.spec().clusters()) {
            byCluster.put(share.cluster().value(), placement.heldBy(share));
        }
        for (Placement.ClusterStatus status : placement.status().clusters()) {
            byCluster.merge(status.cluster().value(), status.observed(), ResourceVector::max);
        }
    }

    private static double[] meanRequest(List<String> resources, List<WorkloadDemand> demands) {
        double[] meanRequest = new double[resources.size()];
        double replicas = demands.stream().mapToInt(WorkloadDemand::replicas).sum();
        for (WorkloadDemand demand : demands) {
            double[] podRequest = amounts(resources, demand.request().workload().request());
            for (int r = 0; r < meanRequest.length; r++) {
                meanRequest[r] += podRequest[r] * demand.replicas() / replicas;
            }
        }
        return meanRequest;
    }

    private static double meanCapacityWeight(List<WorkloadDemand> demands) {
        double replicas = demands.stream().mapToInt(WorkloadDemand::replicas).sum();
        return demands.stream()
                .mapToDouble(demand -> demand.capacityWeight() * demand.replicas() / replicas)
                .sum();
    }

    private static double[] amounts(List<String> resources, ResourceVector vector) {
        return resources.stream().mapToDouble(vector::amount).toArray();
    }

    public int clusterCount() {
        return slope.length;
    }

    /** Returns the Kubernetes names of the modelled resources, CPU and memory first. */
    public List<String> resources() {
        return resources;
    }

    /** Returns one replica's request on a cluster, in the order of {@link #resources}. */
    public double[] podRequest(WorkloadDemand demand, int cluster) {
        return amounts(resources, demand.demands().on(cluster).request());
    }

    /**
     * Returns the amounts available to the rebalanced workloads, in the order of {@link
     * #resources}.
     */
    public double[] offered(int cluster) {
        return offered[cluster].clone();
    }

    /** Returns a cluster's allocatable amounts, in the order of {@link #resources}. */
    public double[] allocatable(int cluster) {
        return allocatable[cluster].clone();
    }

    /** Returns twice the cost of filling an empty cluster completely. */
    public double slope(int cluster) {
        return slope[cluster];
    }

    /** Returns true if the cluster offers enough of every resource for the load. */
    boolean fits(int cluster, double[] load) {
        for (int r = 0; r < load.length; r++) {
            if (load[r] > 0 && load[r] > offered[cluster][r]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the cost that the rebalanced workloads' load adds to a cluster; 0 for no load. */
    double utilizationCost(int cluster, double[] load) {
        double utilization = utilization(cluster, load);
        return slope[cluster]
                * (utilization * utilization - baseUtilization[cluster] * baseUtilization[cluster])
                / 2;
    }

    /** Returns the higher of CPU and memory utilization, from 0 to 1. */
    private double utilization(int cluster, double[] load) {
        double highest = 0;
        for (int r = 0; r < SCORED_RESOURCES; r++) {
            double total = allocatable[cluster][r];
            if (total > 0) {
                highest = Math.max(highest, 1 - (offered[cluster][r] - load[r]) / total);
            }
        }
        return highest;
    }
}
