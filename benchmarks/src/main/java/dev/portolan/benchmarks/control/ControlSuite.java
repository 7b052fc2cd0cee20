package dev.portolan.benchmarks.control;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;

import java.util.ArrayList;
import java.util.List;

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
    public List<ResultRow> run(boolean quick) throws Exception {
        List<ResultRow> rows = new ArrayList<>();
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-control")) {
            rows.addAll(EtcdComparison.measure(directory.path(), quick));
        }
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-control")) {
            rows.add(FsyncComparison.measure(directory.path(), quick));
        }
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-control")) {
            rows.addAll(StoreWatchLatency.measure(directory.path(), quick));
        }
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-control")) {
            rows.addAll(LargeStateBenchmark.measure(directory.path(), quick));
        }
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-control")) {
            rows.add(SnapshotPauseBenchmark.measure(directory.path(), quick));
        }
        return rows;
    }
}
