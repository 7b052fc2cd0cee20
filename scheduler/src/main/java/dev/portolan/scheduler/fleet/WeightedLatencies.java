package dev.portolan.scheduler.fleet;

import java.util.Locale;

/**
 * The weighted mean round-trip time between a set of clients or services and each cluster. A
 * missing measurement counts as {@link #ASSUMED_MILLIS}. Filled by one thread, then only read.
 */
public final class WeightedLatencies {
    /** The substitute for a missing measurement: roughly an intercontinental round trip. */
    public static final double ASSUMED_MILLIS = 150;

    /** The round-trip time that scores 50 out of 100. */
    private static final double HALF_SCORE_MILLIS = 50;

    private static final double FULLY_MEASURED_RATIO = 0.999;

    private final double[] weightedSums;
    private final double[] measuredWeights;
    private double totalWeight;

    public WeightedLatencies(int clusterCount) {
        this.weightedSums = new double[clusterCount];
        this.measuredWeights = new double[clusterCount];
    }

    /**
     * Adds the round-trip times of one client or service.
     *
     * @param millis by cluster; NaN if not measured
     */
    public void add(double[] millis, double weight) {
        totalWeight += weight;
        for (int c = 0; c < weightedSums.length; c++) {
            boolean known = !Double.isNaN(millis[c]);
            weightedSums[c] += weight * (known ? millis[c] : ASSUMED_MILLIS);
            measuredWeights[c] += known ? weight : 0;
        }
    }

    public double meanMillis(int cluster) {
        return totalWeight == 0 ? 0 : weightedSums[cluster] / totalWeight;
    }

    public boolean isMeasured(int cluster) {
        return totalWeight == 0 || measuredWeights[cluster] >= FULLY_MEASURED_RATIO * totalWeight;
    }

    /** Returns the latency score: 100 at 0 ms, 50 at 50 ms, 25 at 150 ms. */
    public double score(int cluster) {
        return 100 * HALF_SCORE_MILLIS / (HALF_SCORE_MILLIS + meanMillis(cluster));
    }

    /** Formats the mean, such as {@code 11.3 ms}, and notes any part that was assumed. */
    public String describe(int cluster) {
        String millisText = String.format(Locale.ROOT, "%.1f ms", meanMillis(cluster));
        return isMeasured(cluster)
                ? millisText
                : millisText
                        + String.format(
                                Locale.ROOT,
                                " (assuming %.0f ms for the %.0f%% that are not measured)",
                                ASSUMED_MILLIS,
                                100 * (1 - measuredWeights[cluster] / totalWeight));
    }
}
