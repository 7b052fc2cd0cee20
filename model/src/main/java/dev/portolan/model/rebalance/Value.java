package dev.portolan.model.rebalance;

import java.util.Comparator;

/**
 * The value of the objective that rebalancing minimizes. Values are compared by unplaced replicas, then by violations, then by cost. The components of a difference may be negative.
 * @param unplaced the number of replicas without a cluster
 * @param broken the extent of policy violations: replicas on clusters that they should leave, too few or too many spread groups, and replicas beyond a skew or a limit
 * @param cost the weighted shortfall of each score from 100, summed over all replicas
 */
public record Value(long unplaced, long broken, double cost) implements Comparable<Value> {
    public static final Value ZERO = new Value(0, 0, 0);

    private static final Comparator<Value> ORDER =
            Comparator.comparingLong(Value::unplaced)
                    .thenComparingLong(Value::broken)
                    .thenComparingDouble(Value::cost);

    /**
 * The tolerance within which two costs count as equal.
 */
    static final double EPSILON = 1e-6;

    @Override
    public int compareTo(Value other) {
        return ORDER.compare(this, other);
    }

    public boolean isBetterThan(Value other) {
        return unplaced != other.unplaced
                ? unplaced < other.unplaced
                : broken != other.broken ? broken < other.broken : cost < other.cost - EPSILON;
    }

    public Value plus(Value other) {
        return new Value(unplaced + other.unplaced, broken + other.broken, cost + other.cost);
    }

    public Value minus(Value other) {
        return new Value(unplaced - other.unplaced, broken - other.broken, cost - other.cost);
    }
}
