package dev.portolan.members.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A sliding window of round-trip times to one peer. Percentiles use the nearest-rank method, so
 * they are always measured values. Immutable.
 *
 * @param capacity the maximum number of samples
 * @param samplesMillis the round-trip times, oldest first
 * @param lastMeasuredAt the time of the latest measurement
 */
public record LatencyWindow(
        int capacity, List<Double> samplesMillis, Optional<Instant> lastMeasuredAt) {
    public LatencyWindow {
        if (capacity < 1) {
            throw new IllegalArgumentException(
                    "latency window capacity must be at least 1, not " + capacity);
        }
        samplesMillis = List.copyOf(samplesMillis);
    }

    public static LatencyWindow empty(int capacity) {
        return new LatencyWindow(capacity, List.of(), Optional.empty());
    }

    /**
     * Returns the window with a sample added, evicting the oldest if it is full. Negative and
     * non-finite values are ignored.
     */
    public LatencyWindow plus(double roundTripMillis, Instant at) {
        if (!Double.isFinite(roundTripMillis) || roundTripMillis < 0) {
            return this;
        }
        List<Double> samples =
                new ArrayList<>(
                        samplesMillis.size() < capacity
                                ? samplesMillis
                                : samplesMillis.subList(1, samplesMillis.size()));
        samples.add(roundTripMillis);
        return new LatencyWindow(capacity, samples, Optional.of(at));
    }

    /** Returns the median and the 99th percentile, or empty if the window has no samples. */
    public Optional<LatencySample> sample(ClusterName to) {
        return lastMeasuredAt.map(at ->
                new LatencySample(
                        to, percentile(0.50), percentile(0.99), samplesMillis.size(), at));
    }

    private double percentile(double quantile) {
        List<Double> sorted = samplesMillis.stream().sorted().toList();
        int rank = (int) Math.ceil(quantile * sorted.size());
        return Math.round(sorted.get(Math.max(0, rank - 1)) * 1000) / 1000.0;
    }
}
