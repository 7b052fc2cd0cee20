package dev.portolan.members.health;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Filters out changes of latency that are too small to change a decision. Pure. */
public final class LatencyJitter {
    /**
     * A change of the median is jitter if it is below this fraction or below {@link
     * #JITTER_MILLIS}.
     */
    private static final double JITTER_FRACTION = 0.10;

    private static final double JITTER_MILLIS = 0.5;

    private LatencyJitter() {}

    /** Returns the new samples, each replaced by its predecessor if they differ only by jitter. */
    public static List<LatencySample> filter(
            List<LatencySample> before, List<LatencySample> measured) {
        Map<ClusterName, LatencySample> previousByPeer = new HashMap<>();
        before.forEach(sample -> previousByPeer.put(sample.to(), sample));
        return measured.stream()
                .map(sample -> {
                    LatencySample stored = previousByPeer.get(sample.to());
                    return stored != null && isJitter(stored.p50Millis(), sample.p50Millis())
                            ? stored
                            : sample;
                })
                .toList();
    }

    /** Returns true if two medians, in milliseconds, differ only by jitter. */
    public static boolean isJitter(double stored, double measured) {
        double deltaMillis = Math.abs(stored - measured);
        return deltaMillis < JITTER_MILLIS || deltaMillis < JITTER_FRACTION * stored;
    }
}
