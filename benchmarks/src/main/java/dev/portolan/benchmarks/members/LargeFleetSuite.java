package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResidentMemory;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.members.agent.AgentTiming;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedCluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * The suite {@code portolan bench growth-large}: 100 simulated members, each with a {@link
 * ReplayedSummary} of 5,000 nodes and 20,000 pods, and the 300 Deployments that those belong to.
 * The members run no controllers.
 */
public final class LargeFleetSuite implements BenchmarkSuite {
    private static final int NODES = 5_000;
    private static final int PODS = 20_000;
    private static final int WORKLOADS = 300;
    private static final int LOADING_CLIENTS = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Override
    public String name() {
        return "growth-large";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        int size = quick ? 3 : 100;
        try (var directory = ScratchDirectory.create("portolan-bench-large");
                var members = new SimulatedMembers(size, directory.path());
                var heartbeats = Executors.newSingleThreadScheduledExecutor()) {
            List<SimulatedCluster> all = members.all();
            long periodMillis = AgentTiming.DEFAULTS.heartbeatInterval().toMillis();
            for (int number = 0; number < size; number++) {
                all.get(number).setControllersRunning(false);
                var summary =
                        new ReplayedSummary(
                                all.get(number), namespaceOf(number), NODES, PODS, WORKLOADS);
                // A summary that fails shows in the last row.
                var _ =
                        heartbeats.scheduleAtFixedRate(
                                summary::publish, 0, periodMillis, TimeUnit.MILLISECONDS);
            }
            var launcher = new DaemonLauncher(directory.path(), "bench");
            try (var daemon =
                    BenchmarkDaemon.await(
                            launcher, launcher.startAlone(DaemonLauncher.LARGE_STORAGE))) {
                members.join(daemon, all.subList(0, 1));
                var _ = load(daemon, all.getFirst(), 0);
                double small = measureEdits(daemon, all.getFirst(), "small", quick);

                members.join(daemon, all.subList(1, size));
                var _ =
                        IntStream.range(1, size)
                                .boxed()
                                .gather(
                                        Gatherers.mapConcurrent(
                                                LOADING_CLIENTS,
                                                number -> load(daemon, all.get(number), number)))
                                .toList();
                daemon.awaitIdle();
                Thread.sleep(
                        Duration.ofSeconds(
                                quick ? 1 : 35)); // The heap shrinks after 15 quiet seconds.

                String label =
                        "%d members for %,d nodes and %,d pods, with %,d workloads: "
                                .formatted(size, size * NODES, size * PODS, size * WORKLOADS);
                ResidentMemory memory = daemon.memory();
                rows.accept(
                        ResultRow.atMost(
                                        label + "resident memory", memory.mebibytes(), "MiB", 2_048)
                                .withPeer("its own peak: %.0f MiB", memory.peakMebibytes()));
                double large = measureEdits(daemon, all.getFirst(), "large", quick);
                rows.accept(
                        ResultRow.atMost(
                                        label + "an edit, against one member",
                                        large / small,
                                        "times",
                                        1.5)
                                .withPeer("%.1f ms against %.1f", large, small));
                rows.accept(
                        ResultRow.atMost(
                                label + "members with wrong counts",
                                (double) countMiscounted(daemon),
                                "members",
                                0));
            }
        }
    }

    private static Namespace namespaceOf(int member) {
        return Namespace.of("team-" + member);
    }

    private static int load(BenchmarkDaemon daemon, SimulatedCluster member, int number) {
        Namespace namespace = namespaceOf(number);
        daemon.createNamespace(namespace.name());
        daemon.create(
                "/apis/portolan.dev/v1alpha1/namespaces/" + namespace + "/placementpolicies",
                """
                {"metadata": {"name": "all"},
                 "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "Deployment"}], "clusterAffinity": {"clusterNames": ["%s"]}}}
                """
                        .formatted(member.name()));
        for (int workload = 0; workload < WORKLOADS; workload++) {
            String name = "web-" + workload;
            int replicas = Math.ceilDiv(PODS - workload, WORKLOADS);
            daemon.create(
                    GrowthSuite.collection(number),
                    PropagationLatencyBenchmark.deployment(name)
                            .edit(root -> {
                                root.putObject("metadata").put("name", name);
                                root.withObject("/spec").put("replicas", replicas);
                            })
                            .toJson());
        }
        BenchmarkPoller.untilTrue(
                TIMEOUT,
                Duration.ofMillis(200),
                "the copies in " + member.name(),
                () ->
                        member.store().listLocal(ResourceType.DEPLOYMENTS, namespace).size()
                                == WORKLOADS);
        return number;
    }

    /** Returns the median of the milliseconds until a new image is in the member. */
    private static double measureEdits(
            BenchmarkDaemon daemon, SimulatedCluster member, String round, boolean quick)
            throws Exception {
        return LatencySamples.collect(
                        quick ? 1 : 300,
                        quick ? 3 : 100,
                        number -> {
                            Thread.sleep(Duration.ofMillis(100));
                            String image = "nginx:" + round + number;
                            try (var arrival =
                                    new WatchStopwatch(
                                            member.store(),
                                            ResourceType.DEPLOYMENTS,
                                            image,
                                            copy ->
                                                    FleetWorkload.image(copy.content())
                                                            .equals(image))) {
                                long startNanos = System.nanoTime();
                                daemon.patch(
                                        GrowthSuite.collection(0) + "/web-0",
                                        """
                                        {"spec": {"template": {"spec": {"containers": [{"name": "main", "image": "%s"}]}}}}
                                        """
                                                .formatted(image));
                                return arrival.awaitMillisSince(startNanos, TIMEOUT);
                            }
                        })
                .quantile(0.5);
    }

    /** All pods belong to Placements, so none may count as foreign. */
    private static long countMiscounted(BenchmarkDaemon daemon) {
        return daemon.api().list(SimulatedMembers.MEMBER_CLUSTERS).stream()
                .map(MemberCluster::read)
                .filter(member ->
                        member.status().allocatable().pods() != NODES * 110L
                                || member.status().foreign().pods() != 0)
                .count();
    }
}
