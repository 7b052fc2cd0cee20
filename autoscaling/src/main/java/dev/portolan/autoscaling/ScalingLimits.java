package dev.portolan.autoscaling;

import dev.portolan.model.autoscale.Autoscaler;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Applies an autoscaler's stabilization windows, rate limits and bounds to the count that its
 * metrics ask for. Pure.
 *
 * @param current the present count, which is within the bounds
 * @see <a
 *     href="https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/#configurable-scaling-behavior">Configurable
 *     scaling behavior</a>
 */
record ScalingLimits(Autoscaler autoscaler, ScalingHistory history, int current, Instant now) {
    /** A count, with the condition that explains it. */
    record Limited(int replicas, AutoscalerCondition condition) {}

    /** Returns the count after the stabilization windows, and the condition {@code AbleToScale}. */
    Limited stabilize(int proposed) {
        Optional<Autoscaler.Behavior> behavior = autoscaler.behavior();
        Duration downWindow =
                behavior.map(rules -> rules.scaleDown().stabilizationWindow())
                        .orElse(Autoscaler.DOWNSCALE_STABILIZATION);
        int highest = history.recommendationsWithin(downWindow, now).reduce(proposed, Math::max);
        int stabilized = highest;
        if (behavior.isPresent()) {
            int lowest =
                    history.recommendationsWithin(
                                    behavior.get().scaleUp().stabilizationWindow(), now)
                            .reduce(proposed, Math::min);
            stabilized = Math.clamp(current, lowest, highest);
        }
        if (stabilized == proposed) {
            return new Limited(proposed, AutoscalerCondition.READY_FOR_NEW_SCALE);
        }
        return new Limited(
                stabilized,
                stabilized > proposed
                        ? AutoscalerCondition.SCALE_DOWN_STABILIZED
                        : AutoscalerCondition.SCALE_UP_STABILIZED);
    }

    /**
     * Returns the count after the rate limits and the bounds, and the condition {@code
     * ScalingLimited}.
     */
    Limited limit(int stabilized) {
        long upLimit =
                autoscaler
                        .behavior()
                        .map(behavior -> upLimit(behavior.scaleUp()))
                        .orElse(Math.max(2L * current, 4));
        long downLimit =
                autoscaler.behavior().map(behavior -> downLimit(behavior.scaleDown())).orElse(0L);
        if (stabilized > Math.min(upLimit, autoscaler.maxReplicas())) {
            return upLimit < autoscaler.maxReplicas()
                    ? new Limited((int) upLimit, AutoscalerCondition.SCALE_UP_LIMIT)
                    : new Limited(autoscaler.maxReplicas(), AutoscalerCondition.TOO_MANY_REPLICAS);
        }
        if (stabilized < Math.max(downLimit, autoscaler.minReplicas())) {
            return downLimit > autoscaler.minReplicas()
                    ? new Limited((int) downLimit, AutoscalerCondition.SCALE_DOWN_LIMIT)
                    : new Limited(autoscaler.minReplicas(), AutoscalerCondition.TOO_FEW_REPLICAS);
        }
        return new Limited(stabilized, AutoscalerCondition.DESIRED_WITHIN_RANGE);
    }

    private long upLimit(Autoscaler.Rules rules) {
        return current
                + allowedChange(
                        rules,
                        policy -> {
                            long start = history.replicasBefore(policy.period(), current, now);
                            return (policy.isPercent()
                                            ? (long) Math.ceil(start * (1 + policy.value() / 100.0))
                                            : start + policy.value())
                                    - current;
                        });
    }

    /**
     * An earlier leader may have used up a period's allowance, so a new one waits for the period to
     * end.
     */
    private long downLimit(Autoscaler.Rules rules) {
        if (history.isIncompleteWithin(rules.longestPeriod(), now)) {
            return current;
        }
        return current
                - allowedChange(
                        rules,
                        policy -> {
                            long start = history.replicasBefore(policy.period(), current, now);
                            return current
                                    - (policy.isPercent()
                                            ? (long) (start * (1 - policy.value() / 100.0))
                                            : start - policy.value());
                        });
    }

    private static long allowedChange(
            Autoscaler.Rules rules, ToLongFunction<Autoscaler.Policy> change) {
        var changes = rules.policies().stream().mapToLong(change).summaryStatistics();
        return switch (rules.selectPolicy()) {
            case Max -> Math.max(0, changes.getMax());
            case Min -> Math.max(0, changes.getMin());
            case Disabled -> 0;
        };
    }
}
