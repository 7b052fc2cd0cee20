package dev.portolan.control.placement;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Claim;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.quantity.ResourceVector;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Improves the plans of a batch of new workloads, which are free to change because nothing runs yet. If some workloads are short of capacity, the batch is scheduled again with those first. Then each workload on a crowded cluster is reconsidered with all the others in place.
 * 
 * <p>Deterministic. Makes at most {@value #TRIES} + 1 decisions per workload, and none if capacity is plentiful.
 * @param <K> the key of a workload
 */
public final class Together<K> {
    private static final int TRIES = 3;

    private final Board<K> board;

    /**
 * Uncommitted reservations that later decisions take into account.
 */
    public interface Board<K> {
        /**
 * Returns a plan for a workload that currently has no reservation.
 */
        Plan decide(K workload);

        void put(K workload, Plan plan);

        void take(K workload);

        /**
 * Returns true if a plan uses a cluster that is more than half full.
 */
        boolean isCrowded(Plan plan);
    }

    /**
 * The cost of missing capacity, compared by unplaced replicas first and policy violations second.
 */
    private record Lack(long unplaced, long broken) {
        static Lack of(Iterable<Plan> plans) {
            long unplaced = 0;
            long broken = 0;
            for (Plan plan : plans) {
                unplaced += plan.unplaced();
                broken += plan.broken();
            }
            return new Lack(unplaced, broken);
        }

        boolean isLessThan(Lack other) {
            return unplaced != other.unplaced ? unplaced < other.unplaced : broken < other.broken;
        }
    }

    public Together(Board<K> board) {
        this.board = board;
    }

    /**
 * Returns true if more than half of a cluster's CPU or memory is in use or reserved.
 */
    public static boolean isCrowded(MemberCluster member, Claim claim) {
        ResourceVector all = member.status().allocatable();
        ResourceVector taken = claim.total().plus(member.status().foreign());
        return 2 * taken.cpu().value() > all.cpu().value()
                || 2 * taken.memory().value() > all.memory().value();
    }

    /**
 * Returns plans that are at least as good as the given ones, and leaves them reserved.
 * @param plans the currently reserved plans, in the order in which they were made
 */
    public Map<K, Plan> improve(Map<K, Plan> plans) {
        Map<K, Plan> best = new LinkedHashMap<>(withTheShortFirst(plans));
        for (Map.Entry<K, Plan> entry : best.entrySet()) {
            if (board.isCrowded(entry.getValue())) {
                entry.setValue(again(entry.getKey(), entry.getValue()));
            }
        }
        return best;
    }

    private Map<K, Plan> withTheShortFirst(Map<K, Plan> plans) {
        Map<K, Plan> best = plans;
        Map<K, Plan> last = plans;
        boolean isOnBoard = true;
        for (int i = 0; i < TRIES; i++) {
            List<K> order = shortFirst(last);
            if (order.isEmpty()) {
                break;
            }
            order.forEach(board::take);
            last = decide(order);
            isOnBoard = Lack.of(last.values()).isLessThan(Lack.of(best.values()));
            if (isOnBoard) {
                best = last;
            }
        }
        if (!isOnBoard) {
            last.keySet().forEach(board::take);
            best.forEach(board::put);
        }
        return best;
    }

    /**
 * Returns an order that starts with the workloads that have a shortfall, or an empty list if all or none have one.
 */
    private List<K> shortFirst(Map<K, Plan> plans) {
        List<K> order = new ArrayList<>();
        List<K> others = new ArrayList<>();
        plans.forEach((workload, plan) ->
                (plan.unplaced() > 0 || plan.broken() > 0 ? order : others).add(workload));
        if (order.isEmpty() || others.isEmpty()) {
            return List.of();
        }
        order.addAll(others);
        return order;
    }

    private Map<K, Plan> decide(List<K> order) {
        Map<K, Plan> plans = new LinkedHashMap<>();
        for (K workload : order) {
            Plan plan = board.decide(workload);
            board.put(workload, plan);
            plans.put(workload, plan);
        }
        return plans;
    }

    private Plan again(K workload, Plan before) {
        board.take(workload);
        Plan plan = board.decide(workload);
        Plan better = Lack.of(List.of(before)).isLessThan(Lack.of(List.of(plan))) ? before : plan;
        board.put(workload, better);
        return better;
    }
}
