package dev.portolan.scheduler.rebalance;

import dev.portolan.model.rebalance.ObjectiveValue;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Improves a replica layout by greedy descent and simulated annealing.
 *
 * <p>The descent applies improving moves, ejecting another workload if the target is full.
 * Annealing then tries random moves until the step budget is spent, and accepts worse ones with
 * falling probability to escape local minima. A second descent follows. The result is never worse
 * than that of the first descent. Deterministic for a seed; not thread-safe.
 */
final class LocalSearch {
    /** Temperatures are fractions of the mean cost per workload. */
    private static final double INITIAL_TEMPERATURE = 0.05;

    private static final double FINAL_TEMPERATURE = 0.0005;

    /**
     * One in this many random moves takes a single replica instead of a whole share, which is all
     * of a workload's replicas in one cluster.
     */
    private static final int SINGLE_REPLICA_ODDS = 5;

    /**
     * The steps for each workload and cluster that a descent gets at least, so that it reaches all
     * of a large federation.
     */
    private static final int MIN_DESCENT_STEPS = 8;

    private final ReplicaLayout layout;
    private final int workloadCount;
    private final int clusterCount;
    private final SplittableRandom random;
    private final long maxSteps;
    private long steps;
    private long descentEnd;

    LocalSearch(ReplicaLayout layout, int workloadCount, int clusterCount, long seed, long steps) {
        this.layout = layout;
        this.workloadCount = workloadCount;
        this.clusterCount = clusterCount;
        this.random = new SplittableRandom(seed);
        this.maxSteps = steps;
    }

    void run() {
        if (workloadCount == 0 || clusterCount < 2) {
            return;
        }
        descend();
        ObjectiveValue before = layout.value();
        int[][] shares = shares();
        anneal();
        descend();
        if (!layout.value().isBetterThan(before)) {
            restore(shares);
        }
    }

    /** Returns the number of moves that were tried. */
    long steps() {
        return steps;
    }

    private int[][] shares() {
        return IntStream.range(0, workloadCount).mapToObj(layout::shares).toArray(int[][]::new);
    }

    private void restore(int[][] shares) {
        for (int w = 0; w < workloadCount; w++) {
            layout.restore(w, shares[w]);
        }
    }

    /**
     * Applies improvements until no single move, with or without an ejection, helps, or the budget
     * is spent.
     */
    private void descend() {
        descentEnd =
                steps + Math.max(maxSteps, (long) MIN_DESCENT_STEPS * workloadCount * clusterCount);
        int unimproved = 0;
        for (int w = 0;
                unimproved < workloadCount && steps < descentEnd;
                w = (w + 1) % workloadCount) {
            unimproved = improve(w) ? 0 : unimproved + 1;
        }
    }

    /** A move of some of a workload's replicas between two clusters. */
    private record Step(int workload, int from, int to, int replicas) {}

    /**
     * Applies a workload's best improving move, with an ejection if needed. Returns false if there
     * is none.
     */
    private boolean improve(int workload) {
        ObjectiveValue best = layout.value();
        List<Step> found = List.of();
        for (int from = ReplicaLayout.UNPLACED; from < clusterCount; from++) {
            int atSource = from < 0 ? layout.unplaced(workload) : layout.share(workload, from);
            for (int to = 0; atSource > 0 && to < clusterCount; to++) {
                int movable = to == from ? 0 : Math.min(atSource, layout.headroom(workload, to));
                for (int replicas = movable; replicas > 0; replicas = replicas > 1 ? 1 : 0) {
                    Step step = new Step(workload, from, to, replicas);
                    apply(step);
                    if (layout.value().isBetterThan(best)) {
                        Step ejection =
                                layout.isWithinCapacity(to)
                                        ? null
                                        : bestEjection(to, workload, best);
                        if (layout.isWithinCapacity(to)) {
                            best = layout.value();
                            found = List.of(step);
                        } else if (ejection != null) {
                            apply(ejection);
                            best = layout.value();
                            found = List.of(step, ejection);
                            undo(ejection);
                        }
                    }
                    undo(step);
                }
            }
        }
        found.forEach(this::apply);
        return !found.isEmpty();
    }

    /** Returns the best move that relieves an overfull cluster and beats {@code bound}, or null. */
    private @Nullable Step bestEjection(
            int overfullCluster, int incomingWorkload, ObjectiveValue bound) {
        ObjectiveValue best = bound;
        Step found = null;
        for (int w = 0; w < workloadCount && steps < descentEnd; w++) {
            int atSource = w == incomingWorkload ? 0 : layout.share(w, overfullCluster);
            for (int to = 0; atSource > 0 && to < clusterCount; to++) {
                if (to != overfullCluster && layout.headroom(w, to) >= atSource) {
                    Step step = new Step(w, overfullCluster, to, atSource);
                    apply(step);
                    if (layout.value().isBetterThan(best)
                            && layout.isWithinCapacity(to)
                            && layout.isWithinCapacity(overfullCluster)) {
                        best = layout.value();
                        found = step;
                    }
                    undo(step);
                }
            }
        }
        return found;
    }

    private void apply(Step step) {
        steps++;
        layout.move(step.workload(), step.from(), step.to(), step.replicas());
    }

    private void undo(Step step) {
        layout.move(step.workload(), step.to(), step.from(), step.replicas());
    }

    private void anneal() {
        double meanCost = Math.max(1, layout.value().cost() / workloadCount);
        long firstStep = steps;
        while (steps < maxSteps) {
            double progress = (double) (steps - firstStep) / (maxSteps - firstStep);
            double temperature =
                    meanCost
                            * INITIAL_TEMPERATURE
                            * Math.pow(FINAL_TEMPERATURE / INITIAL_TEMPERATURE, progress);
            tryRandomMove(-temperature * Math.log(1 - random.nextDouble()));
        }
    }

    /**
     * Applies a random move. Undoes it if it adds unplaced replicas or violations, exceeds
     * capacity, or costs too much.
     */
    private void tryRandomMove(double maxCostIncrease) {
        ObjectiveValue before = layout.value();
        List<Step> applied = new ArrayList<>();
        int workload = random.nextInt(workloadCount);
        int from = randomSource(workload);
        int to = random.nextInt(clusterCount);
        steps++;
        if (from == to) {
            return;
        }
        exchange(workload, from, to, applied);
        if (!layout.isWithinCapacity(to)) {
            ejectRandomWorkload(to, from, workload, applied);
        }
        ObjectiveValue after = layout.value();
        boolean accepted =
                after.unplaced() <= before.unplaced()
                        && after.violations() <= before.violations()
                        && after.cost() <= before.cost() + maxCostIncrease
                        && applied.stream().allMatch(step -> layout.isWithinCapacity(step.to()));
        if (!accepted) {
            applied.reversed().forEach(this::undo);
        }
    }

    /**
     * Returns {@link ReplicaLayout#UNPLACED} if the workload has unplaced replicas, and otherwise
     * one of its clusters at random.
     */
    private int randomSource(int workload) {
        int from = random.nextInt(clusterCount);
        for (int i = 0; i < clusterCount && layout.unplaced(workload) == 0; i++) {
            if (layout.share(workload, from) > 0) {
                return from;
            }
            from = (from + 1) % clusterCount;
        }
        return ReplicaLayout.UNPLACED;
    }

    /** Swaps a workload's shares between two clusters, or sometimes moves a single replica. */
    private void exchange(int workload, int from, int to, List<Step> applied) {
        int atSource = from < 0 ? layout.unplaced(workload) : layout.share(workload, from);
        int atTarget = from < 0 ? 0 : layout.share(workload, to);
        boolean singleReplica = atSource == atTarget || random.nextInt(SINGLE_REPLICA_ODDS) == 0;
        moveIfAllowed(
                workload, from, to, singleReplica ? Math.min(1, atSource) : atSource, applied);
        moveIfAllowed(workload, to, from, singleReplica ? 0 : atTarget, applied);
    }

    private void moveIfAllowed(int workload, int from, int to, int replicas, List<Step> applied) {
        if (replicas > 0 && layout.headroom(workload, to) >= replicas) {
            Step step = new Step(workload, from, to, replicas);
            apply(step);
            applied.add(step);
        }
    }

    /**
     * Moves another workload out of the overfull cluster, to the vacated cluster or a random one.
     */
    private void ejectRandomWorkload(
            int overfullCluster, int vacatedCluster, int incomingWorkload, List<Step> applied) {
        int other = random.nextInt(workloadCount);
        for (int i = 0; i < workloadCount; i++) {
            if (other != incomingWorkload && layout.share(other, overfullCluster) > 0) {
                int to =
                        vacatedCluster < 0 || random.nextBoolean()
                                ? random.nextInt(clusterCount)
                                : vacatedCluster;
                if (to != overfullCluster) {
                    exchange(other, overfullCluster, to, applied);
                }
                return;
            }
            other = (other + 1) % workloadCount;
        }
    }
}
