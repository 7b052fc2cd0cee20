package dev.portolan.benchmarks.members;

import java.util.ArrayList;
import java.util.List;

/** The sorted latencies of a repeated operation, in milliseconds. */
record LatencySamples(List<Double> sorted) {
    LatencySamples {
        if (sorted.isEmpty()) {
            throw new IllegalArgumentException("nothing was measured");
        }
        sorted = sorted.stream().sorted().toList();
    }

    /** An operation that times itself. */
    @FunctionalInterface
    interface Operation {
        /**
         * Runs the operation once.
         *
         * @param iteration the index of the run; negative during warm-up
         */
        double measureMillis(int iteration) throws Exception;
    }

    /** Runs the operation sequentially, and discards the warm-up runs. */
    static LatencySamples collect(int warmUps, int count, Operation operation) throws Exception {
        List<Double> millis = new ArrayList<>();
        for (int i = -warmUps; i < count; i++) {
            double sample = operation.measureMillis(i);
            if (i >= 0) {
                millis.add(sample);
            }
        }
        return new LatencySamples(millis);
    }

    /**
     * Returns a quantile by the nearest-rank method.
     *
     * @param fraction the quantile, above 0 and at most 1
     */
    double quantile(double fraction) {
        return sorted.get((int) Math.ceil(fraction * sorted.size()) - 1);
    }
}
