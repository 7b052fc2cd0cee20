package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.benchmarks.ToolOutput;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.control.engines.etcd.EtcdOptions;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench etcd}: whole daemons on the etcd engine. Measures creates beside
 * kube-apiserver, and the pause in placing when the leading daemon is killed.
 */
public final class EtcdEngineSuite implements BenchmarkSuite {
    private static final double GOAL_TAKEOVER_SECONDS = 5;
    private static final int DAEMONS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final String NAMESPACED = "/apis/portolan.dev/v1alpha1/namespaces/default/";

    private static final String POLICY =
            """
            {"apiVersion": "portolan.dev/v1alpha1", "kind": "PlacementPolicy", "metadata": {"name": "all"},
             "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "Deployment"}]}}
            """;

    /** The seconds from the kill until a Deployment was accepted, and until it was placed. */
    private record Takeover(double writeSeconds, double placementSeconds) {}

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return List.of(
                BenchmarkTool.ETCD,
                BenchmarkTool.ETCDCTL,
                BenchmarkTool.KUBE_APISERVER,
                BenchmarkTool.WRK);
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        Path program = Path.of(BenchmarkTool.ETCD.executable());
        try (var directory = ScratchDirectory.create("portolan-bench-etcd");
                var etcd = LocalEtcdCluster.start(program, 1, directory.path())) {
            rows.accept(EtcdCreateBenchmark.measure(etcd, directory.path(), quick));
        }
        try (var directory = ScratchDirectory.create("portolan-bench-etcd");
                var etcd = LocalEtcdCluster.start(program, 3, directory.path());
                var members = new SimulatedMembers(1, directory.path())) {
            rows.accept(measureTakeovers(etcd, members, directory.path(), quick ? 1 : 10));
        }
    }

    private static ResultRow measureTakeovers(
            LocalEtcdCluster etcd, SimulatedMembers members, Path directory, int kills)
            throws IOException {
        Map<String, BenchmarkDaemon> daemons = new TreeMap<>();
        List<Takeover> takeovers = new ArrayList<>();
        try {
            for (int round = 0; round < kills; round++) {
                while (daemons.size() < DAEMONS) {
                    var launcher = new DaemonLauncher(directory, "n" + (round + daemons.size()));
                    daemons.put(
                            launcher.node(),
                            BenchmarkDaemon.await(
                                    launcher, launcher.startOnEtcd(etcd.endpoints(), "")));
                }
                BenchmarkDaemon leader = Objects.requireNonNull(daemons.get(awaitLeader(etcd)));
                BenchmarkDaemon survivor =
                        daemons.values().stream()
                                .filter(daemon -> !daemon.equals(leader))
                                .findFirst()
                                .orElseThrow();
                if (round == 0) {
                    members.join(survivor);
                    survivor.create(NAMESPACED + "placementpolicies", POLICY);
                }
                var _ = place(survivor, "before-" + round, System.nanoTime());
                long killedAtNanos = System.nanoTime();
                leader.close();
                daemons.values().remove(leader);
                takeovers.add(place(survivor, "after-" + round, killedAtNanos));
            }
        } finally {
            daemons.values().forEach(BenchmarkDaemon::close);
        }
        double writeSeconds =
                takeovers.stream().mapToDouble(Takeover::writeSeconds).max().orElseThrow();
        return ResultRow.atMost(
                "kill -9 of the leader of 3 daemons on etcd to the next placement, longest of %d (to the next write: %.2f s)"
                        .formatted(kills, writeSeconds),
                takeovers.stream().mapToDouble(Takeover::placementSeconds).max().orElseThrow(),
                "s",
                GOAL_TAKEOVER_SECONDS);
    }

    /**
     * Creates a Deployment, which must succeed at the first attempt, and waits for its decision.
     */
    private static Takeover place(BenchmarkDaemon daemon, String name, long sinceNanos) {
        daemon.create(
                "/apis/apps/v1/namespaces/default/deployments",
                PropagationLatencyBenchmark.deployment(name).toJson());
        double writeSeconds = (System.nanoTime() - sinceNanos) / 1e9;
        var _ =
                BenchmarkPoller.until(
                        TIMEOUT,
                        POLL_INTERVAL,
                        "the Placement of " + name,
                        () -> daemon.api().find(NAMESPACED + "placements/" + name + "-deployment"));
        return new Takeover(writeSeconds, (System.nanoTime() - sinceNanos) / 1e9);
    }

    private static String awaitLeader(LocalEtcdCluster etcd) {
        return BenchmarkPoller.until(TIMEOUT, "a leading daemon", () -> readLeader(etcd));
    }

    private static Optional<String> readLeader(LocalEtcdCluster etcd) {
        String endpoint = "--endpoints=" + etcd.endpoints().getFirst();
        String key = EtcdOptions.DEFAULT_PREFIX + "/leased/leader";
        try {
            ToolOutput output =
                    BenchmarkTool.ETCDCTL.run(endpoint, "get", "--print-value-only", key);
            return Optional.of(output.text().strip()).filter(name -> !name.isEmpty());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
