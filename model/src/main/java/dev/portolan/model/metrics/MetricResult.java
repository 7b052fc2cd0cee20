package dev.portolan.model.metrics;

import java.util.List;

/** The outcome of a {@link MetricQuery}. */
public sealed interface MetricResult {
    /** The series, of which at least one is a number. */
    record Samples(List<Sample> samples) implements MetricResult {
        public Samples {
            samples = List.copyOf(samples);
        }
    }

    /** A query that has failed or has returned nothing, with a reason for its author. */
    record Unavailable(String reason) implements MetricResult {}

    /** The current value of a series. A label that the series lacks is empty. */
    record Sample(String member, String pod, double value) {
        public boolean isNumber() {
            return !Double.isNaN(value);
        }
    }
}
