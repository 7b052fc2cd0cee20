package dev.portolan.benchmarks;

import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** The JMH settings that all suites use for their microbenchmarks. */
public final class JmhRunners {
    private JmhRunners() {}

    /** Returns a silent runner for one benchmark class. A quick run does not fork. */
    public static Runner of(Class<?> benchmark, boolean quick) {
        return new Runner(
                new OptionsBuilder()
                        .include(benchmark.getName())
                        .forks(quick ? 0 : 2)
                        .warmupIterations(quick ? 1 : 5)
                        .warmupTime(TimeValue.seconds(1))
                        .measurementIterations(quick ? 1 : 5)
                        .measurementTime(TimeValue.seconds(1))
                        .shouldFailOnError(true)
                        .verbosity(VerboseMode.SILENT)
                        .build());
    }
}
