package dev.portolan.scheduler.rebalance;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.rebalance.Value;
import dev.portolan.scheduler.Profile;
import dev.portolan.scheduler.Rules;
import dev.portolan.scheduler.filter.CapacityFilter;
import dev.portolan.scheduler.filter.Filter;
import dev.portolan.scheduler.filter.Ruling;
import dev.portolan.scheduler.filter.Rulings;
import dev.portolan.scheduler.fleet.Scene;
import dev.portolan.scheduler.score.FreeCapacity;
import dev.portolan.scheduler.score.Score;
import dev.portolan.scheduler.score.Stability;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One workload as the rebalancer models it: its replicas, and its limit and cost on each cluster, independent of other workloads. Clusters are identified by fleet index. Immutable.
 */
public final class Demand {
    private static final double BEST = 100;

    private final PlacementRequest request;
    private final int[] current;
    private final int[] most;
    private final double[] costs;
    private final double moving;
    private final double capacityWeight;
    private final Rules rules;

    private final boolean isWhole;

    private Demand(
            PlacementRequest request,
            int[] current,
            int[] most,
            double[] costs,
            double moving,
            double capacityWeight,
            Rules rules,
            boolean isWhole) {
        this.request = request;
        this.current = current;
        this.most = most;
        this.costs = costs;
        this.moving = moving;
        this.capacityWeight = capacityWeight;
        this.rules = rules;
        this.isWhole = isWhole;
    }

    /**
 * Returns true if the policy leaves a choice. Duplication and fixed weights leave none.
 */
    static boolean isFree(PlacementRequest request) {
        ReplicaRule rule = request.policy().spec().replicas();
        return request.workload().replicas() > 0
                && rule.mode() == ReplicaRule.Mode.Divide
                && rule.division() != ReplicaRule.Division.Weighted;
    }

    static Demand of(Profile profile, Scene scene) {
        List<Filter> filters =
                profile.filters().stream()
                        .filter(filter -> !(filter instanceof CapacityFilter))
                        .toList();
        Rulings rulings = Rulings.of(scene, filters);
        int[] current = IntStream.range(0, scene.size()).map(scene::current).toArray();
        int[] most = new int[current.length];
        BitSet allowed = new BitSet();
        BitSet leaving = new BitSet();
        for (int c = 0; c < most.length; c++) {
            Ruling ruling = rulings.of(c);
            boolean admits = ruling == Ruling.ADMITS;
            most[c] = admits ? Math.max(current[c], onEmptyNodes(scene, c)) : current[c];
            allowed.set(c, most[c] > 0);
            leaving.set(c, !ruling.keeps());
        }
        PlacementRequest request = scene.request();
        return new Demand(
                request,
                current,
                most,
                costs(profile.scores(), scene),
                BEST * new Stability().weight(request),
                new FreeCapacity().weight(request),
                new Rules(
                        scene.fleet(),
                        request.policy().spec(),
                        allowed,
                        leaving,
                        (int) IntStream.of(current).filter(share -> share > 0).count()),
                request.policy().spec().replicas().allOrNothing() && !scene.isPlaced());
    }

    /**
 * Counts by allocatable rather than free resources, because the search may move other workloads away.
 */
    private static int onEmptyNodes(Scene scene, int cluster) {
        MemberCluster.Status status = scene.member(cluster).status();
        List<NodeShape> eligible = scene.room().eligibleShapes(cluster);
        if (!status.nodePools().isEmpty()
                && !eligible.equals(
                        status.nodeShapes().stream()
                                .filter(shape -> status.poolOf(shape).taints().isEmpty())
                                .toList())) {
            // The search knows only a cluster's total, so it cannot free particular nodes.
            return Math.min(scene.room().fits(cluster), scene.request().workload().replicas());
        }
        long fits =
                eligible.stream()
                        .mapToLong(shape ->
                                (long) shape.count()
                                        * shape.allocatable()
                                                .fits(scene.request().workload().request()))
                        .sum();
        return (int) Math.min(fits, scene.request().workload().replicas());
    }

    private static double[] costs(List<Score> scores, Scene scene) {
        int[] clusters = IntStream.range(0, scene.size()).toArray();
        double[] costs = new double[clusters.length];
        for (Score score : scores) {
            double weight = score.weight(scene.request());
            if (weight > 0 && !(score instanceof FreeCapacity || score instanceof Stability)) {
                double[] values = score.values(scene, clusters);
                for (int c = 0; c < costs.length; c++) {
                    costs[c] += weight * (BEST - values[c]);
                }
            }
        }
        return costs;
    }

    public PlacementRequest request() {
        return request;
    }

    public int replicas() {
        return request.workload().replicas();
    }

    /**
 * Returns the replicas currently on a cluster.
 */
    public int current(int cluster) {
        return current[cluster];
    }

    /**
 * Returns the maximum replicas on a cluster if no other workload ran there.
 */
    public int most(int cluster) {
        return most[cluster];
    }

    /**
 * Returns the weighted score points that one replica loses on a cluster, excluding capacity and stability.
 */
    public double cost(int cluster) {
        return costs[cluster];
    }

    /**
 * Returns the cost of moving one replica, which equals the stability score that it loses.
 */
    public double moving() {
        return moving;
    }

    double capacityWeight() {
        return capacityWeight;
    }

    /**
 * Returns the part of the objective that is independent of other workloads.
 * @param shares replicas by cluster
 */
    Value value(int[] shares) {
        int placed = 0;
        double cost = 0;
        for (int c = 0; c < shares.length; c++) {
            placed += shares[c];
            cost += shares[c] * costs[c];
        }
        int unplaced = Math.max(0, replicas() - placed);
        return new Value(
                isWhole && unplaced > 0 ? replicas() : unplaced, rules.broken(shares), cost);
    }

    /**
 * Returns the number of replicas that the shares take off their current cluster.
 */
    int moved(int[] shares) {
        int moved = 0;
        for (int c = 0; c < shares.length; c++) {
            moved += Math.max(0, current[c] - shares[c]);
        }
        return moved;
    }
}
