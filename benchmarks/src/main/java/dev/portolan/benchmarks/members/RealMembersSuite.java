package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ResultRow;

import java.util.ArrayList;
import java.util.List;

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
    public List<ResultRow> run(boolean quick) throws Exception {
        try (BenchmarkLab lab = BenchmarkLab.open()) {
            List<ResultRow> rows =
                    new ArrayList<>(new RealPropagationBenchmark(lab, quick ? 50 : 500).measure());
            rows.addAll(new RealAgentBenchmark(lab).measure());
            return rows;
        }
    }
}
