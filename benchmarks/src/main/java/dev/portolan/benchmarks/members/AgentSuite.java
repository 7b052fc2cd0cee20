package dev.portolan.benchmarks.members;

import com.google.common.io.Closer;
import com.google.common.util.concurrent.RateLimiter;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.KubeApiserverProcess;
import dev.portolan.benchmarks.ResidentMemory;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.benchmarks.control.KeyValueClient;
import dev.portolan.control.engines.LocalEtcdCluster;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench growth-agent}: the agent of a member with a {@link
 * MemberPopulation} of 5,000 nodes, in which 100 pods a second change their readiness.
 */
public final class AgentSuite implements BenchmarkSuite {
    private static final int CHANGES_PER_SECOND = 100;

    @Override
    public String name() {
        return "growth-agent";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return new GrowthSuite().requiredTools();
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        int nodes = quick ? 50 : 5_000;
        int pods = nodes * MemberPopulation.PODS_PER_NODE;
        try (var directory = ScratchDirectory.create("portolan-bench-agent");
                var closer = Closer.create()) {
            BenchmarkDaemon.start(directory.path()).close(); // It creates the keys.
            var launcher = new DaemonLauncher(directory.path(), "bench");
            LocalEtcdCluster etcd = BareMember.startEtcd(launcher, closer);
            var member = new BareMember("a", KubeApiserverProcess.start(etcd, launcher));
            closer.register(member::close);
            var client = KeyValueClient.connect(etcd.endpoints().getFirst().getPort(), 1);
            closer.register(client::close);
            var population = new MemberPopulation(client, member, nodes);
            population.fill();

            long startNanos = System.nanoTime();
            var agent = AgentProcess.start(member, directory.path());
            closer.register(agent::close);
            agent.awaitSummary(pods);
            double startSeconds = (System.nanoTime() - startNanos) / 1e9;

            int changes = CHANGES_PER_SECOND * (quick ? 2 : 30);
            change(population, pods, changes, false);
            Duration cpuBefore = agent.process().cpuTime();
            long windowStartNanos = System.nanoTime();
            change(population, pods, changes, true);
            double percent =
                    100.0
                            * agent.process().cpuTime().minus(cpuBefore).toNanos()
                            / (System.nanoTime() - windowStartNanos);

            agent.process().requireAlive();
            ResidentMemory memory = ResidentMemory.of(agent.process().pid());
            String label =
                    "an agent for %,d nodes and %,d pods, with %d changes a second: "
                            .formatted(nodes, pods, CHANGES_PER_SECOND);
            rows.accept(
                    ResultRow.atMost(label + "resident memory", memory.mebibytes(), "MiB", 400)
                            .withPeer(
                                    "its own peak: %.0f MiB; its first summary took %.0f s",
                                    memory.peakMebibytes(), startSeconds));
            rows.accept(ResultRow.atMost(label + "CPU", percent, "% of a core", 20));
        }
    }

    /** Each change is to a pod of another ReplicaSet. */
    private static void change(MemberPopulation population, int pods, int changes, boolean ready) {
        var pace = RateLimiter.create(CHANGES_PER_SECOND);
        for (int change = 0; change < changes; change++) {
            var _ = pace.acquire();
            population.setReady((int) (7_919L * change % pods), ready);
        }
    }
}
