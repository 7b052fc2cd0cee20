package dev.portolan.benchmarks;

import java.util.List;
import java.util.function.Consumer;

/** The benchmarks of one area of the system, run by {@code portolan bench AREA}. */
public interface BenchmarkSuite {
    /** Returns the name that selects this suite on the command line. */
    String name();

    /** Returns the external programs that must be installed. */
    default List<BenchmarkTool> requiredTools() {
        return List.of();
    }

    /**
     * Runs all measurements.
     *
     * @param quick true for a less accurate run that ends within two minutes on two cores
     * @param rows receives each result as soon as it is known, on the calling thread
     */
    void run(boolean quick, Consumer<ResultRow> rows) throws Exception;
}
