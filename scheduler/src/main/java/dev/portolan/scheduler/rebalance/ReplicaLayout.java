package dev.portolan.scheduler.rebalance;

import dev.portolan.model.rebalance.ObjectiveValue;

import java.util.List;

/**
 * A mutable assignment of all workloads' replicas to clusters, which the rebalancer searches over.
 * Each move updates the objective value incrementally. Capacity is not enforced, so a chain of
 * moves may overfill a cluster temporarily. Not thread-safe.
 */
final class ReplicaLayout {
    /** The pseudo cluster index of unplaced replicas. */
    static final int UNPLACED = -1;

    private final List<WorkloadDemand> demands;
    private final ClusterSupply supply;
    private final boolean includeMoveCost;
    private final int[][] shares;
    private final int[] unplaced;

    /** By workload: the request of a pod, or an empty array if it differs between clusters. */
    private final double[][] podRequests;

    private final double[][] load;
    private final ObjectiveValue[] values;
    private final double[] utilizationCosts;
    private ObjectiveValue total = ObjectiveValue.ZERO;

    /** Creates the current layout, without move costs. */
    ReplicaLayout(PlacementObjective objective) {
        this(objective, currentShares(objective), false);
    }

    ReplicaLayout(PlacementObjective objective, int[][] shares) {
        this(objective, shares, false);
    }

    /**
     * @param includeMoveCost whether the value includes the cost of moving replicas off their
     *     current cluster
     */
    ReplicaLayout(PlacementObjective objective, int[][] shares, boolean includeMoveCost) {
        this.demands = objective.demands();
        this.supply = objective.supply();
        this.includeMoveCost = includeMoveCost;
        this.shares = new int[demands.size()][];
        this.unplaced = new int[demands.size()];
        this.podRequests = new double[demands.size()][];
        this.load = new double[supply.clusterCount()][supply.resources().size()];
        this.values = new ObjectiveValue[demands.size()];
        this.utilizationCosts = new double[supply.clusterCount()];
        for (int w = 0; w < values.length; w++) {
            this.shares[w] = shares[w].clone();
            podRequests[w] =
                    demands.get(w).demands().requestsDiffer()
                            ? new double[0]
                            : supply.podRequest(demands.get(w), 0);
            unplaced[w] = demands.get(w).admittedReplicas();
            for (int c = 0; c < utilizationCosts.length; c++) {
                unplaced[w] -= shares[w][c];
                addLoad(w, c, shares[w][c]);
            }
            values[w] = value(w);
            total = total.plus(values[w]);
        }
        for (int c = 0; c < utilizationCosts.length; c++) {
            utilizationCosts[c] = supply.utilizationCost(c, load[c]);
            total = total.plus(new ObjectiveValue(0, 0, utilizationCosts[c]));
        }
    }

    static int[][] currentShares(PlacementObjective objective) {
        int[][] shares = new int[objective.demands().size()][objective.supply().clusterCount()];
        for (int w = 0; w < shares.length; w++) {
            for (int c = 0; c < shares[w].length; c++) {
                shares[w][c] = objective.demands().get(w).current(c);
            }
        }
        return shares;
    }

    private void addLoad(int workload, int cluster, int replicas) {
        double[] pod =
                podRequests[workload].length > 0
                        ? podRequests[workload]
                        : supply.podRequest(demands.get(workload), cluster);
        for (int r = 0; r < load[cluster].length; r++) {
            load[cluster][r] += replicas * pod[r];
        }
    }

    private ObjectiveValue value(int workload) {
        WorkloadDemand demand = demands.get(workload);
        ObjectiveValue value = demand.value(shares[workload]);
        return includeMoveCost
                ? value.plus(
                        new ObjectiveValue(
                                0, 0, demand.moveCost() * demand.movedReplicas(shares[workload])))
                : value;
    }

    ObjectiveValue value() {
        return total;
    }

    int share(int workload, int cluster) {
        return shares[workload][cluster];
    }

    /** Returns a copy of a workload's replicas by cluster. */
    int[] shares(int workload) {
        return shares[workload].clone();
    }

    int unplaced(int workload) {
        return Math.max(0, unplaced[workload]);
    }

    /**
     * Returns the additional replicas that a workload may have on a cluster, ignoring other
     * workloads.
     */
    int headroom(int workload, int cluster) {
        return demands.get(workload).maxReplicas(cluster) - shares[workload][cluster];
    }

    /** Returns a copy of a cluster's load, in the order of {@link ClusterSupply#resources}. */
    double[] load(int cluster) {
        return load[cluster].clone();
    }

    boolean isWithinCapacity(int cluster) {
        return supply.fits(cluster, load[cluster]);
    }

    /** Moves replicas. Either end may be {@link #UNPLACED}. */
    void move(int workload, int from, int to, int replicas) {
        shift(workload, from, -replicas);
        shift(workload, to, replicas);
        ObjectiveValue value = value(workload);
        total = total.minus(values[workload]).plus(value);
        values[workload] = value;
    }

    private void shift(int workload, int cluster, int replicas) {
        if (cluster == UNPLACED) {
            unplaced[workload] += replicas;
            return;
        }
        shares[workload][cluster] += replicas;
        addLoad(workload, cluster, replicas);
        double cost = supply.utilizationCost(cluster, load[cluster]);
        total = total.plus(new ObjectiveValue(0, 0, cost - utilizationCosts[cluster]));
        utilizationCosts[cluster] = cost;
    }

    /** Resets a workload to earlier shares. */
    void restore(int workload, int[] before) {
        for (int c = 0; c < before.length; c++) {
            int delta = before[c] - shares[workload][c];
            if (delta != 0) {
                shift(workload, c, delta);
                unplaced[workload] -= delta;
            }
        }
        move(workload, UNPLACED, UNPLACED, 0);
    }
}
