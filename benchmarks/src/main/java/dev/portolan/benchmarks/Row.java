package dev.portolan.benchmarks;

import java.util.Optional;

/**
 * One measurement in a benchmark report, with its goal.
 * @param what the quantity and its conditions; identifies the row across result files
 * @param reached the measured value, in {@code unit}
 * @param goal the bound that the value must meet
 * @param peer the result of a baseline such as etcd or NSD, from the same run unless the text says otherwise
 */
public record Row(String what, double reached, String unit, Goal goal, Optional<String> peer) {
    public boolean isReached() {
        return goal.isReachedBy(reached);
    }

    /**
 * An inclusive upper or lower bound on a measurement.
 */
    public sealed interface Goal {
        boolean isReachedBy(double value);

        double bound();

        record AtMost(double bound) implements Goal {
            @Override
            public boolean isReachedBy(double value) {
                return value <= bound;
            }
        }

        record AtLeast(double bound) implements Goal {
            @Override
            public boolean isReachedBy(double value) {
                return value >= bound;
            }
        }
    }

    /**
 * Returns a row without a baseline.
 */
    public static Row of(String what, double reached, String unit, Goal goal) {
        return new Row(what, reached, unit, goal, Optional.empty());
    }
}
