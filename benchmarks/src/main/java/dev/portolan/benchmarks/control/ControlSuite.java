package dev.portolan.benchmarks.control;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;

import java.util.List;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench control}: comparisons with etcd and with a plain fsync, watch
 * latency, the cost of 100,000 objects, and write stalls during snapshots.
 */
public final class ControlSuite implements BenchmarkSuite {
    @Override
    public String name() {
        return "control";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return List.of(BenchmarkTool.ETCD, BenchmarkTool.H2LOAD);
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-control")) {
            EtcdComparison.measure(directory.path(), quick, rows);
        }
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-control")) {
            rows.accept(FsyncComparison.measure(directory.path(), quick));
        }
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-control")) {
            StoreWatchLatency.measure(directory.path(), quick).forEach(rows);
        }
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-control")) {
            LargeStateBenchmark.measure(directory.path(), quick).forEach(rows);
        }
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-control")) {
            rows.accept(SnapshotPauseBenchmark.measure(directory.path(), quick));
        }
    }
}
