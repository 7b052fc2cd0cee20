package dev.portolan.chaos.control;

import com.google.common.math.Quantiles;

import java.util.ArrayList;
import java.util.List;

/**
 * Limits on a series of evenly spaced samples, used to detect leaks. The trend is the Theil-Sen
 * estimator, the median of the slopes between all pairs of samples, which is robust against single
 * spikes.
 *
 * @param maxGrowth the largest allowed rise of the trend from the first sample to the last
 * @param maxValue the largest allowed sample
 */
record GrowthLimit(double maxGrowth, double maxValue) {
    /** Returns a message for each limit that the samples exceed. */
    List<String> violations(List<Double> values) {
        List<String> violations = new ArrayList<>();
        double totalGrowth = trend(values) * (values.size() - 1);
        if (totalGrowth > maxGrowth) {
            violations.add("grew by %.1f, more than %.1f".formatted(totalGrowth, maxGrowth));
        }
        double peak = values.stream().mapToDouble(Double::doubleValue).max().orElse(0);
        if (peak > maxValue) {
            violations.add("reached %.1f, more than %.1f".formatted(peak, maxValue));
        }
        return violations;
    }

    /** Returns the estimated growth per sample. */
    static double trend(List<Double> values) {
        List<Double> slopes = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            for (int j = i + 1; j < values.size(); j++) {
                slopes.add((values.get(j) - values.get(i)) / (j - i));
            }
        }
        return slopes.isEmpty() ? 0 : Quantiles.median().compute(slopes);
    }
}
