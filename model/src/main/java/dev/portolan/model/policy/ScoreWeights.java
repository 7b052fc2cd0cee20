package dev.portolan.model.policy;

import java.util.Optional;

/**
 * A policy's non-negative weights for the scheduler's cluster scores. An empty weight means the
 * scheduler's default. The stability score favours the clusters in which the workload already runs.
 *
 * @param cost the weight of the price per core hour; 0 by default
 * @param carbon the weight of the electricity's carbon intensity; 0 by default
 */
public record ScoreWeights(
        Optional<Double> capacity,
        Optional<Double> latency,
        Optional<Double> storage,
        Optional<Double> stability,
        Optional<Double> cost,
        Optional<Double> carbon) {
    public static final ScoreWeights DEFAULT =
            new ScoreWeights(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());

    public ScoreWeights {
        capacity = requireNonNegative("capacity", capacity);
        latency = requireNonNegative("latency", latency);
        storage = requireNonNegative("storage", storage);
        stability = requireNonNegative("stability", stability);
        cost = requireNonNegative("cost", cost);
        carbon = requireNonNegative("carbon", carbon);
    }

    private static Optional<Double> requireNonNegative(String name, Optional<Double> weight) {
        if (weight == null) {
            return Optional.empty();
        }
        if (weight.isPresent() && !(weight.get() >= 0 && weight.get() < Double.MAX_VALUE)) {
            throw new IllegalArgumentException(
                    "weight " + name + " must not be negative, but is " + weight.get());
        }
        return weight;
    }
}
