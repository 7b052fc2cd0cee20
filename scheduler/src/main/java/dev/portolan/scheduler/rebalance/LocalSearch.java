package dev.portolan.scheduler.rebalance;

import dev.portolan.model.rebalance.Value;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Improves a replica layout by greedy descent and simulated annealing.
 * 
 * <p>The descent applies improving moves, ejecting another workload if the target is full. Annealing then tries random moves until the step budget is spent, and accepts worse ones with falling probability to escape local minima. A second descent follows. The result is never worse than that of the first descent. Deterministic for a seed; not thread-safe.
 */
final class LocalSearch {
    /**
 * Temperatures are fractions of the mean cost per workload.
 */
    private static final double HOT = 0.05;

    private static final double COLD = 0.0005;

    /**
 * One in this many random moves takes a single replica instead of a whole share.
 */
    private static final int SINGLE = 5;

    private final Layout layout;
    private final int workloads;
    private final int clusters;
    private final SplittableRandom random;
    private final long most;
    private long steps;

    LocalSearch(Layout layout, int workloads, int clusters, long seed, long steps) {
        this.layout = layout;
        this.workloads = workloads;
        this.clusters = clusters;
        this.random = new SplittableRandom(seed);
        this.most = steps;
    }

    void run() {
        if (workloads == 0 || clusters < 2) {
            return;
        }
        descend();
        Value before = layout.value();
        int[][] shares = shares();
        anneal();
        descend();
        if (!layout.value().isBetterThan(before)) {
            restore(shares);
        }
    }

    private int[][] shares() {
        return IntStream.range(0, workloads).mapToObj(layout::shares).toArray(int[][]::new);
    }

    private void restore(int[][] shares) {
        for (int w = 0; w < workloads; w++) {
            layout.restore(w, shares[w]);
        }
    }

    /**
 * Applies improvements until no single move, with or without an ejection, helps.
 */
    private void descend() {
        int idle = 0;
        for (int w = 0; idle < workloads; w = (w + 1) % workloads) {
            idle = improve(w) ? 0 : idle + 1;
        }
    }

    /**
 * A move of some of a workload's replicas between two clusters.
 */
    private record Step(int workload, int from, int to, int replicas) {}

    /**
 * Applies a workload's best improving move, with an ejection if needed. Returns false if there is none.
 */
    private boolean improve(int workload) {
        Value best = layout.value();
        List<Step> found = List.of();
        for (int from = Layout.NOWHERE; from < clusters; from++) {
            int there = from < 0 ? layout.unplaced(workload) : layout.share(workload, from);
            for (int to = 0; there > 0 && to < clusters; to++) {
                int all = to == from ? 0 : Math.min(there, layout.most(workload, to));
                for (int replicas = all; replicas > 0; replicas = replicas > 1 ? 1 : 0) {
                    Step step = new Step(workload, from, to, replicas);
                    make(step);
                    if (layout.value().isBetterThan(best)) {
                        Step other = layout.holds(to) ? null : eject(to, workload, best);
                        if (layout.holds(to)) {
                            best = layout.value();
                            found = List.of(step);
                        } else if (other != null) {
                            make(other);
                            best = layout.value();
                            found = List.of(step, other);
                            undo(other);
                        }
                    }
                    undo(step);
                }
            }
        }
        found.forEach(this::make);
        return !found.isEmpty();
    }

    /**
 * Returns the best move that relieves an overfull cluster and beats {@code bound}, or null.
 */
    private @Nullable Step eject(int full, int newcomer, Value bound) {
        Value best = bound;
        Step found = null;
        for (int w = 0; w < workloads; w++) {
            int there = w == newcomer ? 0 : layout.share(w, full);
            for (int to = 0; there > 0 && to < clusters; to++) {
                if (to != full && layout.most(w, to) >= there) {
                    Step step = new Step(w, full, to, there);
                    make(step);
                    if (layout.value().isBetterThan(best)
                            && layout.holds(to)
                            && layout.holds(full)) {
                        best = layout.value();
                        found = step;
                    }
                    undo(step);
                }
            }
        }
        return found;
    }

    private void make(Step step) {
        steps++;
        layout.move(step.workload(), step.from(), step.to(), step.replicas());
    }

    private void undo(Step step) {
        layout.move(step.workload(), step.to(), step.from(), step.replicas());
    }

    private void anneal() {
        double mean = Math.max(1, layout.value().cost() / workloads);
        long begin = steps;
        while (steps < most) {
            double progress = (double) (steps - begin) / (most - begin);
            double loss = mean * HOT * Math.pow(COLD / HOT, progress);
            wander(-loss * Math.log(1 - random.nextDouble()));
        }
    }

    /**
 * Applies a random move. Undoes it if it adds unplaced replicas or violations, exceeds capacity, or costs too much.
 */
    private void wander(double loss) {
        Value before = layout.value();
        List<Step> made = new ArrayList<>();
        int workload = random.nextInt(workloads);
        int from = origin(workload);
        int to = random.nextInt(clusters);
        steps++;
        if (from == to) {
            return;
        }
        exchange(workload, from, to, made);
        if (!layout.holds(to)) {
            makeRoom(to, from, workload, made);
        }
        Value after = layout.value();
        boolean isFine =
                after.unplaced() <= before.unplaced()
                        && after.broken() <= before.broken()
                        && after.cost() <= before.cost() + loss
                        && made.stream().allMatch(step -> layout.holds(step.to()));
        if (!isFine) {
            made.reversed().forEach(this::undo);
        }
    }

    /**
 * Returns {@link Layout#NOWHERE} if the workload has unplaced replicas, and otherwise one of its clusters at random.
 */
    private int origin(int workload) {
        int from = random.nextInt(clusters);
        for (int i = 0; i < clusters && layout.unplaced(workload) == 0; i++) {
            if (layout.share(workload, from) > 0) {
                return from;
            }
            from = (from + 1) % clusters;
        }
        return Layout.NOWHERE;
    }

    /**
 * Swaps a workload's shares between two clusters, or sometimes moves a single replica.
 */
    private void exchange(int workload, int from, int to, List<Step> made) {
        int there = from < 0 ? layout.unplaced(workload) : layout.share(workload, from);
        int back = from < 0 ? 0 : layout.share(workload, to);
        boolean isOne = there == back || random.nextInt(SINGLE) == 0;
        shift(workload, from, to, isOne ? Math.min(1, there) : there, made);
        shift(workload, to, from, isOne ? 0 : back, made);
    }

    private void shift(int workload, int from, int to, int replicas, List<Step> made) {
        if (replicas > 0 && layout.most(workload, to) >= replicas) {
            Step step = new Step(workload, from, to, replicas);
            make(step);
            made.add(step);
        }
    }

    /**
 * Moves another workload out of the overfull cluster, to the vacated cluster or a random one.
 */
    private void makeRoom(int full, int free, int newcomer, List<Step> made) {
        int other = random.nextInt(workloads);
        for (int i = 0; i < workloads; i++) {
            if (other != newcomer && layout.share(other, full) > 0) {
                int to = free < 0 || random.nextBoolean() ? random.nextInt(clusters) : free;
                if (to != full) {
                    exchange(other, full, to, made);
                }
                return;
            }
            other = (other + 1) % workloads;
        }
    }
}
