package dev.portolan.benchmarks.dns;

/** The responses that a load generator received in one run, and their rate. */
record ResponseCount(long total, double perSecond) {
    /** Returns the count for a run that ends now and began at a {@link System#nanoTime} value. */
    static ResponseCount since(long startNanos, long total) {
        return new ResponseCount(total, total * 1e9 / (System.nanoTime() - startNanos));
    }
}
