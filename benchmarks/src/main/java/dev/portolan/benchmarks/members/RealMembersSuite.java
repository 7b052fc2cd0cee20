package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ResultRow;

import java.util.function.Consumer;

/**
 * The suite {@code portolan bench members-real}: propagation and agent benchmarks on the real
 * clusters of the {@link BenchmarkLab}.
 */
public final class RealMembersSuite implements BenchmarkSuite {
    @Override
    public String name() {
        return "members-real";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        try (BenchmarkLab lab = BenchmarkLab.open()) {
            new RealPropagationBenchmark(lab, quick).measure(rows);
            new RealAgentBenchmark(lab, quick).measure(rows);
        }
    }
}
