package dev.portolan.scheduler.loop.batch;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.ReservedCapacity;
import dev.portolan.model.quantity.ResourceVector;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Improves the plans of a batch of new workloads, which are free to change because nothing runs
 * yet. If some workloads are short of capacity, the batch is scheduled again with those first. Then
 * each workload on a crowded cluster is reconsidered with all the others in place.
 *
 * <p>Deterministic. Makes at most {@value #MAX_REORDERINGS} + 1 decisions per workload, and none if
 * capacity is plentiful.
 *
 * @param <K> the key of a workload
 */
public final class BatchOptimizer<K> {
    private static final int MAX_REORDERINGS = 3;

    private final TentativeSchedule<K> schedule;

    /** Uncommitted reservations that later decisions take into account. */
    public interface TentativeSchedule<K> {
        /** Returns a plan for a workload that currently has no reservation. */
        Plan decide(K workload);

        void reserve(K workload, Plan plan);

        void unreserve(K workload);

        /** Returns true if a plan uses a cluster that is more than half full. */
        boolean isCrowded(Plan plan);
    }

    /**
     * The cost of missing capacity, compared by unplaced replicas first and policy violations
     * second.
     */
    private record Shortfall(long unplaced, long violations) {
        static Shortfall of(Iterable<Plan> plans) {
            long unplaced = 0;
            long violations = 0;
            for (Plan plan : plans) {
                unplaced += plan.unplaced();
                violations += plan.violations();
            }
            return new Shortfall(unplaced, violations);
        }

        boolean isLessThan(Shortfall other) {
            return unplaced != other.unplaced
                    ? unplaced < other.unplaced
                    : violations < other.violations;
        }
    }

    public BatchOptimizer(TentativeSchedule<K> schedule) {
        this.schedule = schedule;
    }

    /** Returns true if more than half of a cluster's CPU or memory is in use or reserved. */
    public static boolean isCrowded(MemberCluster member, ReservedCapacity reserved) {
        ResourceVector allocatable = member.status().allocatable();
        ResourceVector used = reserved.total().plus(member.status().foreign());
        return 2 * used.cpu().value() > allocatable.cpu().value()
                || 2 * used.memory().value() > allocatable.memory().value();
    }

    /**
     * Returns plans that are at least as good as the given ones, and leaves them reserved.
     *
     * @param plans the currently reserved plans, in the order in which they were made
     */
    public Map<K, Plan> improve(Map<K, Plan> plans) {
        Map<K, Plan> best = new LinkedHashMap<>(reorder(plans));
        for (Map.Entry<K, Plan> entry : best.entrySet()) {
            if (schedule.isCrowded(entry.getValue())) {
                entry.setValue(reconsider(entry.getKey(), entry.getValue()));
            }
        }
        return best;
    }

    private Map<K, Plan> reorder(Map<K, Plan> plans) {
        Map<K, Plan> best = plans;
        Map<K, Plan> last = plans;
        boolean isBestReserved = true;
        for (int i = 0; i < MAX_REORDERINGS; i++) {
            List<K> order = unsatisfiedFirst(last);
            if (order.isEmpty()) {
                break;
            }
            order.forEach(schedule::unreserve);
            last = decide(order);
            isBestReserved = Shortfall.of(last.values()).isLessThan(Shortfall.of(best.values()));
            if (isBestReserved) {
                best = last;
            }
        }
        if (!isBestReserved) {
            last.keySet().forEach(schedule::unreserve);
            best.forEach(schedule::reserve);
        }
        return best;
    }

    /**
     * Returns an order that starts with the workloads that have a shortfall, or an empty list if
     * all or none have one.
     */
    private List<K> unsatisfiedFirst(Map<K, Plan> plans) {
        List<K> order = new ArrayList<>();
        List<K> satisfied = new ArrayList<>();
        plans.forEach((workload, plan) ->
                (plan.unplaced() > 0 || plan.violations() > 0 ? order : satisfied).add(workload));
        if (order.isEmpty() || satisfied.isEmpty()) {
            return List.of();
        }
        order.addAll(satisfied);
        return List.copyOf(order);
    }

    private Map<K, Plan> decide(List<K> order) {
        Map<K, Plan> plans = new LinkedHashMap<>();
        for (K workload : order) {
            Plan plan = schedule.decide(workload);
            schedule.reserve(workload, plan);
            plans.put(workload, plan);
        }
        return plans;
    }

    private Plan reconsider(K workload, Plan before) {
        schedule.unreserve(workload);
        Plan plan = schedule.decide(workload);
        Plan better =
                Shortfall.of(List.of(before)).isLessThan(Shortfall.of(List.of(plan)))
                        ? before
                        : plan;
        schedule.reserve(workload, better);
        return better;
    }
}
