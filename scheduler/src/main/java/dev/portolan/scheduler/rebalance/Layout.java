package dev.portolan.scheduler.rebalance;

import dev.portolan.model.rebalance.Value;

import java.util.List;

/**
 * A mutable assignment of all workloads' replicas to clusters, which the rebalancer searches over. Each move updates the objective value incrementally. Capacity is not enforced, so a chain of moves may overfill a cluster temporarily. Not thread-safe.
 */
final class Layout {
    /**
 * The pseudo cluster index of unplaced replicas.
 */
    static final int NOWHERE = -1;

    private final List<Demand> demands;
    private final Supply supply;
    private final boolean movesCost;
    private final int[][] shares;
    private final int[] unplaced;
    private final double[][] taken;
    private final double[][] load;
    private final Value[] values;
    private final double[] crowding;
    private Value total = Value.ZERO;

    /**
 * Creates the current layout, without move costs.
 */
    Layout(Objective objective) {
        this(objective, current(objective), false);
    }

    Layout(Objective objective, int[][] shares) {
        this(objective, shares, false);
    }

    /**
 * @param movesCost whether the value includes the cost of moving replicas off their current cluster
 */
    Layout(Objective objective, int[][] shares, boolean movesCost) {
        this.demands = objective.demands();
        this.supply = objective.supply();
        this.movesCost = movesCost;
        this.shares = new int[demands.size()][];
        this.unplaced = new int[demands.size()];
        this.taken = new double[demands.size()][];
        this.load = new double[supply.size()][supply.resources().size()];
        this.values = new Value[demands.size()];
        this.crowding = new double[supply.size()];
        for (int w = 0; w < values.length; w++) {
            this.shares[w] = shares[w].clone();
            taken[w] = supply.taken(demands.get(w));
            unplaced[w] = demands.get(w).replicas();
            for (int c = 0; c < crowding.length; c++) {
                unplaced[w] -= shares[w][c];
                fill(w, c, shares[w][c]);
            }
            values[w] = value(w);
            total = total.plus(values[w]);
        }
        for (int c = 0; c < crowding.length; c++) {
            crowding[c] = supply.crowding(c, load[c]);
            total = total.plus(new Value(0, 0, crowding[c]));
        }
    }

    static int[][] current(Objective objective) {
        int[][] shares = new int[objective.demands().size()][objective.supply().size()];
        for (int w = 0; w < shares.length; w++) {
            for (int c = 0; c < shares[w].length; c++) {
                shares[w][c] = objective.demands().get(w).current(c);
            }
        }
        return shares;
    }

    private void fill(int workload, int cluster, int replicas) {
        for (int r = 0; r < load[cluster].length; r++) {
            load[cluster][r] += replicas * taken[workload][r];
        }
    }

    private Value value(int workload) {
        Demand demand = demands.get(workload);
        Value value = demand.value(shares[workload]);
        return movesCost
                ? value.plus(new Value(0, 0, demand.moving() * demand.moved(shares[workload])))
                : value;
    }

    Value value() {
        return total;
    }

    int share(int workload, int cluster) {
        return shares[workload][cluster];
    }

    /**
 * Returns a copy of a workload's replicas by cluster.
 */
    int[] shares(int workload) {
        return shares[workload].clone();
    }

    int unplaced(int workload) {
        return Math.max(0, unplaced[workload]);
    }

    /**
 * Returns the additional replicas that a workload may have on a cluster, ignoring other workloads.
 */
    int most(int workload, int cluster) {
        return demands.get(workload).most(cluster) - shares[workload][cluster];
    }

    /**
 * Returns a copy of a cluster's load, in the order of {@link Supply#resources}.
 */
    double[] load(int cluster) {
        return load[cluster].clone();
    }

    boolean holds(int cluster) {
        return supply.holds(cluster, load[cluster]);
    }

    /**
 * Moves replicas. Either end may be {@link #NOWHERE}.
 */
    void move(int workload, int from, int to, int replicas) {
        shift(workload, from, -replicas);
        shift(workload, to, replicas);
        Value value = value(workload);
        total = total.minus(values[workload]).plus(value);
        values[workload] = value;
    }

    private void shift(int workload, int cluster, int replicas) {
        if (cluster == NOWHERE) {
            unplaced[workload] += replicas;
            return;
        }
        shares[workload][cluster] += replicas;
        fill(workload, cluster, replicas);
        double cost = supply.crowding(cluster, load[cluster]);
        total = total.plus(new Value(0, 0, cost - crowding[cluster]));
        crowding[cluster] = cost;
    }

    /**
 * Resets a workload to earlier shares.
 */
    void restore(int workload, int[] before) {
        for (int c = 0; c < before.length; c++) {
            int more = before[c] - shares[workload][c];
            if (more != 0) {
                shift(workload, c, more);
                unplaced[workload] -= more;
            }
        }
        move(workload, NOWHERE, NOWHERE, 0);
    }
}
