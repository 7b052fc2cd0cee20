package dev.portolan.scheduler.fleet;

import java.util.Locale;

/**
 * The weighted mean round-trip time between a set of clients or services and each cluster. A missing measurement counts as {@link #ASSUMED_MILLIS}. Filled by one thread, then only read.
 */
public final class Distances {
    /**
 * The substitute for a missing measurement: roughly an intercontinental round trip.
 */
    public static final double ASSUMED_MILLIS = 150;

    /**
 * The round-trip time that scores 50 out of 100.
 */
    private static final double HALF_SCORE_MILLIS = 50;

    private static final double ALL = 0.999;

    private final double[] sums;
    private final double[] measured;
    private double shares;

    public Distances(int clusters) {
        this.sums = new double[clusters];
        this.measured = new double[clusters];
    }

    /**
 * Adds the round-trip times of one client or service.
 * @param millis by cluster; NaN if not measured
 */
    public void add(double[] millis, double share) {
        shares += share;
        for (int c = 0; c < sums.length; c++) {
            boolean known = !Double.isNaN(millis[c]);
            sums[c] += share * (known ? millis[c] : ASSUMED_MILLIS);
            measured[c] += known ? share : 0;
        }
    }

    public double millis(int cluster) {
        return shares == 0 ? 0 : sums[cluster] / shares;
    }

    public boolean isMeasured(int cluster) {
        return shares == 0 || measured[cluster] >= ALL * shares;
    }

    /**
 * Returns the latency score: 100 at 0 ms, 50 at 50 ms, 25 at 150 ms.
 */
    public double score(int cluster) {
        return 100 * HALF_SCORE_MILLIS / (HALF_SCORE_MILLIS + millis(cluster));
    }

    /**
 * Formats the mean, such as {@code 11.3 ms}, and notes any part that was assumed.
 */
    public String print(int cluster) {
        String millisText = String.format(Locale.ROOT, "%.1f ms", millis(cluster));
        return isMeasured(cluster)
                ? millisText
                : millisText
                        + String.format(
                                Locale.ROOT,
                                " (%.0f ms assumed for %.0f%%, not measured)",
                                ASSUMED_MILLIS,
                                100 * (1 - measured[cluster] / shares));
    }
}
