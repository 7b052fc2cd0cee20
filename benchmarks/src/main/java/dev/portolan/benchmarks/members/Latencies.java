package dev.portolan.benchmarks.members;

import java.util.ArrayList;
import java.util.List;

/**
 * The sorted latencies of a repeated operation, in milliseconds.
 */
record Latencies(List<Double> sorted) {
    Latencies {
        if (sorted.isEmpty()) {
            throw new IllegalArgumentException("nothing was measured");
        }
        sorted = sorted.stream().sorted().toList();
    }

    /**
 * An operation that times itself.
 */
    @FunctionalInterface
    interface Operation {
        /**
 * Runs the operation once.
 * @param number the index of the run; negative during warm-up
 */
        double millis(int number) throws Exception;
    }

    /**
 * Runs the operation sequentially, and discards the warm-up runs.
 */
    static Latencies of(int warmUps, int count, Operation operation) throws Exception {
        List<Double> millis = new ArrayList<>();
        for (int i = -warmUps; i < count; i++) {
            double one = operation.millis(i);
            if (i >= 0) {
                millis.add(one);
            }
        }
        return new Latencies(millis);
    }

    /**
 * Returns a quantile by the nearest-rank method.
 * @param share the quantile, above 0 and at most 1
 */
    double quantile(double share) {
        return sorted.get((int) Math.ceil(share * sorted.size()) - 1);
    }
}
