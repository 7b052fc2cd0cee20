package dev.portolan.benchmarks.control;

import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.control.engines.LocalEtcdCluster;

import java.nio.file.Path;

/** A local etcd cluster with default settings, as the baseline for the store benchmarks. */
record EtcdBaseline(LocalEtcdCluster etcd) implements KeyValueCluster {
    static EtcdBaseline start(int nodes, Path directory) {
        return new EtcdBaseline(
                LocalEtcdCluster.start(Path.of(BenchmarkTool.ETCD.executable()), nodes, directory));
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public int awaitLeaderPort() {
        return etcd.endpoints().get(etcd.awaitLeader()).getPort();
    }

    @Override
    public void close() {
        etcd.close();
    }
}
