package dev.portolan.model.rebalance;

import java.util.Comparator;

/**
 * The value of the objective that rebalancing minimizes. Values are compared by unplaced replicas,
 * then by violations, then by cost. The components of a difference may be negative.
 *
 * @param unplaced the number of replicas without a cluster
 * @param violations the extent of policy violations: replicas on clusters that they should leave,
 *     too few or too many spread groups, and replicas beyond a skew or a limit
 * @param cost the weighted shortfall of each score from 100, summed over all replicas
 */
public record ObjectiveValue(long unplaced, long violations, double cost)
        implements Comparable<ObjectiveValue> {
    public static final ObjectiveValue ZERO = new ObjectiveValue(0, 0, 0);

    private static final Comparator<ObjectiveValue> ORDER =
            Comparator.comparingLong(ObjectiveValue::unplaced)
                    .thenComparingLong(ObjectiveValue::violations)
                    .thenComparingDouble(ObjectiveValue::cost);

    /** The tolerance within which two costs count as equal. */
    static final double EPSILON = 1e-6;

    @Override
    public int compareTo(ObjectiveValue other) {
        return ORDER.compare(this, other);
    }

    public boolean isBetterThan(ObjectiveValue other) {
        return unplaced != other.unplaced
                ? unplaced < other.unplaced
                : violations != other.violations
                        ? violations < other.violations
                        : cost < other.cost - EPSILON;
    }

    public ObjectiveValue plus(ObjectiveValue other) {
        return new ObjectiveValue(
                unplaced + other.unplaced, violations + other.violations, cost + other.cost);
    }

    public ObjectiveValue minus(ObjectiveValue other) {
        return new ObjectiveValue(
                unplaced - other.unplaced, violations - other.violations, cost - other.cost);
    }
}
