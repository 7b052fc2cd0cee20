package dev.portolan.propagation.disruption;

import dev.portolan.model.cluster.ClusterName;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Divides the disruptions that a budget allows by giving each member a floor of healthy pods. A
 * floor falls only by as much as the {@linkplain BudgetCopy#guaranteed guaranteed} pods exceed the
 * budget, so a disruption moves only after its former member has confirmed that it is unused. Pure.
 */
final class BudgetDivision {
    private BudgetDivision() {}

    /**
     * Returns the next floors of the settled copies. They are safe to write in any order, or in
     * part.
     *
     * @param takers the writable copies, in the order in which they get disruptions
     */
    static Map<ClusterName, Long> floors(FederatedBudget budget, List<BudgetCopy> takers) {
        long[] grants = deal(budget.movable(), takers);
        long slack = budget.sum(BudgetCopy::guaranteed) - budget.desiredHealthy();
        Map<ClusterName, Long> floors = new HashMap<>();
        for (int i = 0; i < grants.length; i++) {
            BudgetCopy copy = takers.get(i);
            if (copy.isSettled()) {
                long lowest = slack < 0 ? copy.floor() : copy.guaranteed() - slack;
                long floor =
                        Math.max(lowest, Math.max(copy.reserved(), copy.healthy() - grants[i]));
                slack -= Math.max(0, copy.guaranteed() - floor);
                floors.put(copy.member(), floor);
            }
        }
        return floors;
    }

    /** Deals disruptions out evenly. The first takers get the remainder. */
    private static long[] deal(long spare, List<BudgetCopy> takers) {
        long[] grants = new long[takers.size()];
        long left = Math.min(spare, takers.stream().mapToLong(BudgetCopy::evictable).sum());
        while (left > 0) {
            long portion = Math.max(1, left / grants.length);
            for (int i = 0; i < grants.length; i++) {
                long more =
                        Math.min(Math.min(portion, left), takers.get(i).evictable() - grants[i]);
                grants[i] += more;
                left -= more;
            }
        }
        return grants;
    }
}
