package dev.portolan.benchmarks.members;

import com.google.common.io.Closer;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.control.engines.LocalEtcdCluster;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench growth-etcd}: the {@link LeaderLoss} of {@link GrowthSuite} on
 * the etcd engine. The daemons and the members share one etcd.
 */
public final class EtcdGrowthSuite implements BenchmarkSuite {

    @Override
    public String name() {
        return "growth-etcd";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return new GrowthSuite().requiredTools();
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        try (var directory = ScratchDirectory.create("portolan-bench-growth-etcd");
                var closer = Closer.create()) {
            var launcher = new DaemonLauncher(directory.path(), "bench");
            LocalEtcdCluster etcd = BareMember.startEtcd(launcher, closer);
            BenchmarkDaemon leader = start(launcher, etcd, closer);
            List<BareMember> members = BareMember.startThree(etcd, launcher, closer);
            GrowthSuite.federate(leader, members);
            GrowthSuite.load(
                    leader,
                    0,
                    quick ? 500 : 10_000,
                    namespace -> GrowthSuite.isApplied(leader, namespace));
            new LeaderLoss(launcher, leader, members)
                    .measure(
                            List.of(
                                    start(
                                            new DaemonLauncher(directory.path(), "second"),
                                            etcd,
                                            closer),
                                    start(
                                            new DaemonLauncher(directory.path(), "third"),
                                            etcd,
                                            closer)),
                            rows);
        }
    }

    private static BenchmarkDaemon start(
            DaemonLauncher launcher, LocalEtcdCluster etcd, Closer closer) throws IOException {
        var daemon = BenchmarkDaemon.await(launcher, launcher.startOnEtcd(etcd.endpoints(), ""));
        closer.register(daemon::close);
        return daemon;
    }
}
