package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.KubeApiserverProcess;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.api.MeasuredServer;
import dev.portolan.benchmarks.api.RateComparison;
import dev.portolan.benchmarks.api.SampleKind;
import dev.portolan.benchmarks.api.Wrk;
import dev.portolan.control.engines.LocalEtcdCluster;

import java.io.IOException;
import java.nio.file.Path;

/** A comparison of one daemon with one kube-apiserver on the same etcd, in creating ConfigMaps. */
final class EtcdCreateBenchmark {
    private static final double GOAL_RATIO = 2;

    private EtcdCreateBenchmark() {}

    static ResultRow measure(LocalEtcdCluster etcd, Path directory, boolean quick)
            throws IOException {
        var launcher = new DaemonLauncher(directory, "bench");
        var process = launcher.startOnEtcd(etcd.endpoints(), DaemonLauncher.LARGE_STORAGE);
        try (var daemon = BenchmarkDaemon.await(launcher, process);
                var kube = KubeApiserverProcess.start(etcd, launcher)) {
            return new RateComparison(
                            new MeasuredServer(launcher.url(), launcher.adminToken(), daemon.api()),
                            new MeasuredServer(kube.url(), launcher.adminToken(), kube.api()),
                            quick ? 10 : 45,
                            quick ? 1 : 5,
                            4)
                    .measure(
                            "creates through the Kubernetes API on one etcd member",
                            GOAL_RATIO,
                            Wrk.creates(SampleKind.CONFIG_MAP, "default", directory));
        }
    }
}
