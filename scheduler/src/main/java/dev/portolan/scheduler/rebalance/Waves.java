package dev.portolan.scheduler.rebalance;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.rebalance.Budget;
import dev.portolan.model.rebalance.Move;
import dev.portolan.model.rebalance.Value;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Splits the transition between two layouts into waves of moves, best moves first. Every replica must fit on its target before it leaves its source. If capacity or the budget runs out, the plan ends after the wave with the best objective value. Single use; not thread-safe.
 */
final class Waves {
    private final Objective objective;
    private final IntFunction<ClusterName> names;
    private final Budget budget;

    /**
 * The layout after the moves planned so far. Its value includes move costs.
 */
    private final Layout layout;

    private final List<Transfer> open = new ArrayList<>();

    /**
 * Replicas that still have to move.
 */
    private record Transfer(int workload, int from, int to, int replicas) {}

    Waves(
            Objective objective,
            int[][] start,
            Layout target,
            Budget budget,
            IntFunction<ClusterName> names) {
        this.objective = objective;
        this.names = names;
        this.budget = budget;
        this.layout = new Layout(objective, start, true);
        for (int w = 0; w < start.length; w++) {
            open(w, start[w].clone(), target.shares(w));
        }
    }

    private void open(int workload, int[] has, int[] gets) {
        int from = 0;
        for (int to = 0; to < gets.length; to++) {
            while (gets[to] > has[to]) {
                while (from < has.length && has[from] <= gets[from]) {
                    from++;
                }
                boolean isSomewhere = from < has.length;
                int missing = gets[to] - has[to];
                int replicas = isSomewhere ? Math.min(missing, has[from] - gets[from]) : missing;
                open.add(new Transfer(workload, isSomewhere ? from : Layout.NOWHERE, to, replicas));
                has[to] += replicas;
                if (isSomewhere) {
                    has[from] -= replicas;
                }
            }
        }
    }

    List<List<Move>> plan() {
        List<List<Move>> waves = new ArrayList<>();
        Value best = layout.value();
        int worth = 0;
        while (!open.isEmpty() && waves.size() < budget.waves()) {
            List<Move> wave = wave();
            if (wave.isEmpty()) {
                break;
            }
            waves.add(wave);
            if (layout.value().isBetterThan(best)) {
                best = layout.value();
                worth = waves.size();
            }
        }
        return waves.subList(0, worth);
    }

    /**
 * Plans one wave. A moved replica occupies both clusters until the wave ends.
 */
    private List<Move> wave() {
        List<Move> wave = new ArrayList<>();
        List<Transfer> made = new ArrayList<>();
        int left = budget.replicas();
        while (left > 0) {
            Transfer next = best(left, made);
            if (next == null) {
                break;
            }
            wave.add(move(next));
            made.add(next);
            left -= next.replicas();
        }
        return wave;
    }

    private @Nullable Transfer best(int left, List<Transfer> made) {
        Value least = null;
        Transfer found = null;
        int position = 0;
        for (int i = 0; i < open.size(); i++) {
            Transfer whole = open.get(i);
            int replicas = Math.min(left, whole.replicas());
            while (replicas > 0 && !hasRoom(whole, replicas, made)) {
                replicas--;
            }
            if (replicas > 0) {
                Transfer part = new Transfer(whole.workload(), whole.from(), whole.to(), replicas);
                make(part);
                if (least == null || layout.value().isBetterThan(least)) {
                    least = layout.value();
                    found = part;
                    position = i;
                }
                layout.move(part.workload(), part.to(), part.from(), replicas);
            }
        }
        if (found != null) {
            Transfer whole = open.remove(position);
            int rest = whole.replicas() - found.replicas();
            if (rest > 0) {
                open.add(position, new Transfer(whole.workload(), whole.from(), whole.to(), rest));
            }
        }
        return found;
    }

    private boolean hasRoom(Transfer transfer, int replicas, List<Transfer> made) {
        double[] load = layout.load(transfer.to());
        add(load, transfer.workload(), replicas);
        made.stream()
                .filter(before -> before.from() == transfer.to())
                .forEach(before -> add(load, before.workload(), before.replicas()));
        return objective.supply().holds(transfer.to(), load);
    }

    private void add(double[] load, int workload, int replicas) {
        double[] taken = objective.supply().taken(objective.demands().get(workload));
        for (int r = 0; r < load.length; r++) {
            load[r] += replicas * taken[r];
        }
    }

    private void make(Transfer transfer) {
        layout.move(transfer.workload(), transfer.from(), transfer.to(), transfer.replicas());
    }

    private Move move(Transfer transfer) {
        Demand demand = objective.demands().get(transfer.workload());
        Value before = layout.value();
        make(transfer);
        double cost = transfer.from() < 0 ? 0 : demand.moving() * transfer.replicas();
        return new Move(
                demand.request().workload().ref(),
                transfer.from() < 0 ? Optional.empty() : Optional.of(names.apply(transfer.from())),
                names.apply(transfer.to()),
                transfer.replicas(),
                before.minus(layout.value()).plus(new Value(0, 0, cost)),
                cost);
    }
}
