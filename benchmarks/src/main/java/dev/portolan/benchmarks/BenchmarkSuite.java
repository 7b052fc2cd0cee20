package dev.portolan.benchmarks;

import java.util.List;

/** The benchmarks of one area of the system, run by {@code portolan bench AREA}. */
public interface BenchmarkSuite {
    /** Returns the name that selects this suite on the command line. */
    String name();

    /**
     * Runs all measurements and returns their result rows.
     *
     * @param quick true for a shorter, less accurate run
     */
    List<ResultRow> run(boolean quick) throws Exception;
}
