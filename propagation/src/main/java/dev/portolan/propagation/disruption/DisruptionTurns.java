package dev.portolan.propagation.disruption;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.workload.DisruptionBudget;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The order in which members get one budget's disruptions: first those with a refused eviction
 * through Portolan, then those that drain a node, then the rest. Equals take turns, because a
 * member does not report the evictions that it refuses. Not thread-safe.
 */
final class DisruptionTurns {
    private static final Duration REQUEST_LIFETIME = Duration.ofSeconds(15);

    /**
     * The time without progress after which a cordon counts as forgotten, and gives no priority.
     */
    private static final Duration CORDON_LIFETIME = Duration.ofMinutes(5);

    private Set<ClusterName> draining = Set.of();
    private long spare;
    private Instant progressAt = Instant.EPOCH;

    /**
     * @param turn the number of the current turn
     */
    List<BudgetCopy> order(
            FederatedBudget budget, Set<ClusterName> nowDraining, long turn, Instant now) {
        if (!draining.equals(nowDraining) || spare != budget.spare()) {
            draining = nowDraining;
            spare = budget.spare();
            progressAt = now;
        }
        Map<Claim, List<BudgetCopy>> byClaim =
                budget.copies().stream()
                        .filter(BudgetCopy::isWritable)
                        .collect(
                                Collectors.groupingBy(
                                        copy -> claimOf(copy, now),
                                        TreeMap::new,
                                        Collectors.toCollection(ArrayList::new)));
        if (budget.needsTurns()) {
            byClaim.values()
                    .forEach(equals ->
                            Collections.rotate(equals, Math.floorMod(turn, equals.size())));
        }
        byClaim.getOrDefault(Claim.REQUESTED, new ArrayList<>())
                .sort(Comparator.comparingLong(DisruptionTurns::requestedAt).reversed());
        return byClaim.values().stream().flatMap(List::stream).toList();
    }

    private enum Claim {
        REQUESTED,
        DRAINING,
        IDLE,
        NO_PODS
    }

    private Claim claimOf(BudgetCopy copy, Instant now) {
        if (copy.evictable() == 0) {
            return Claim.NO_PODS;
        }

        if (Math.abs(now.getEpochSecond() - requestedAt(copy)) < REQUEST_LIFETIME.toSeconds()) {
            return Claim.REQUESTED;
        }
        return draining.contains(copy.member()) && now.isBefore(progressAt.plus(CORDON_LIFETIME))
                ? Claim.DRAINING
                : Claim.IDLE;
    }

    private static long requestedAt(BudgetCopy copy) {
        return copy.live()
                .at("metadata", "annotations", DisruptionBudget.EVICTION_REQUESTED)
                .asLong(Integer.MIN_VALUE);
    }
}
