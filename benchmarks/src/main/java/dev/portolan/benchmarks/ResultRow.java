package dev.portolan.benchmarks;

import java.util.Locale;
import java.util.Optional;

/**
 * One measurement in a benchmark report, with its goal.
 *
 * @param label the quantity and its conditions; identifies the row across result files
 * @param measured the measured value, in {@code unit}
 * @param goal the bound that the value must meet
 * @param peer the result of a baseline such as etcd or NSD, from the same run unless the text says
 *     otherwise
 */
public record ResultRow(
        String label, double measured, String unit, Goal goal, Optional<String> peer) {
    public boolean meetsGoal() {
        return goal.isMetBy(measured);
    }

    /** An inclusive upper or lower bound on a measurement. */
    public sealed interface Goal {
        boolean isMetBy(double value);

        record AtMost(double bound) implements Goal {
            @Override
            public boolean isMetBy(double value) {
                return value <= bound;
            }
        }

        record AtLeast(double bound) implements Goal {
            @Override
            public boolean isMetBy(double value) {
                return value >= bound;
            }
        }
    }

    /** Returns a row without a baseline. */
    public static ResultRow of(String label, double measured, String unit, Goal goal) {
        return new ResultRow(label, measured, unit, goal, Optional.empty());
    }

    /** Returns a row whose goal is an upper bound. */
    public static ResultRow atMost(String label, double measured, String unit, double bound) {
        return of(label, measured, unit, new Goal.AtMost(bound));
    }

    /** Returns a row whose goal is a lower bound. */
    public static ResultRow atLeast(String label, double measured, String unit, double bound) {
        return of(label, measured, unit, new Goal.AtLeast(bound));
    }

    /** Returns this row with a baseline's result. */
    public ResultRow withPeer(String result) {
        return new ResultRow(label, measured, unit, goal, Optional.of(result));
    }

    /** Returns this row with a baseline's result, formatted in the root locale. */
    @SuppressWarnings("AnnotateFormatMethod") // All patterns are literals.
    public ResultRow withPeer(String pattern, Object... values) {
        return withPeer(String.format(Locale.ROOT, pattern, values));
    }
}
