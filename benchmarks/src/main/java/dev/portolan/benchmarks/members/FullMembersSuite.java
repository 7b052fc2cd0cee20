package dev.portolan.benchmarks.members;

import com.google.common.io.Closer;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResidentMemory;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.benchmarks.control.KeyValueClient;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.control.engines.LocalPorts;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench growth-full}: the federation of {@link GrowthSuite} with 1,000
 * Deployments, once on empty members and once on members with a {@link MemberPopulation} of 1,000
 * nodes each. The suite {@code growth-full-agents} adds an agent to each member.
 */
public record FullMembersSuite(boolean hasAgents) implements BenchmarkSuite {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String EDITED = GrowthSuite.collection(0) + "/web-0";

    private record Result(
            ResidentMemory memory, double restartSeconds, long moves, long missingPods) {}

    @Override
    public String name() {
        return hasAgents ? "growth-full-agents" : "growth-full";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return new GrowthSuite().requiredTools();
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        Result empty = measure(0, quick);
        Result full = measure(quick ? 50 : 1_000, quick);
        rows.accept(
                ResultRow.atMost(
                                "resident memory with full members, against empty ones",
                                full.memory().mebibytes() / empty.memory().mebibytes(),
                                "times",
                                hasAgents ? 1.1 : 1.5)
                        .withPeer(
                                "%.0f MiB against %.0f; at the peak %.0f against %.0f",
                                full.memory().mebibytes(),
                                empty.memory().mebibytes(),
                                full.memory().peakMebibytes(),
                                empty.memory().peakMebibytes()));
        rows.accept(
                ResultRow.atMost(
                                "the daemon is killed, until all members have an edit, likewise",
                                full.restartSeconds() / empty.restartSeconds(),
                                "times",
                                1.5)
                        .withPeer(
                                "%.1f s against %.1f",
                                full.restartSeconds(), empty.restartSeconds()));
        rows.accept(ResultRow.atMost("needless moves", (double) full.moves(), "workloads", 0));
        rows.accept(
                ResultRow.atMost(
                        "missing from the first list of all pods",
                        (double) full.missingPods(),
                        "pods",
                        0));
    }

    private Result measure(int nodes, boolean quick) throws Exception {
        try (var directory = ScratchDirectory.create("portolan-bench-full");
                var closer = Closer.create()) {
            var launcher = new DaemonLauncher(directory.path(), "bench");
            int raftPort = LocalPorts.findFree(1).getFirst();
            BenchmarkDaemon first = start(launcher, raftPort, closer);
            LocalEtcdCluster etcd = BareMember.startEtcd(launcher, closer);
            List<BareMember> members = BareMember.startThree(etcd, launcher, closer);
            try (var client = KeyValueClient.connect(etcd.endpoints().getFirst().getPort(), 1)) {
                members.forEach(member -> new MemberPopulation(client, member, nodes).fill());
            }
            List<AgentProcess> agents = new ArrayList<>();
            for (BareMember member : hasAgents ? members : List.<BareMember>of()) {
                agents.add(AgentProcess.start(member, directory.path()));
                closer.register(agents.getLast()::close);
            }
            agents.forEach(agent -> agent.awaitSummary(nodes * MemberPopulation.PODS_PER_NODE));
            GrowthSuite.federate(first, members);
            GrowthSuite.load(
                    first,
                    0,
                    quick ? 100 : 1_000,
                    namespace -> GrowthSuite.isApplied(first, namespace));
            Thread.sleep(
                    Duration.ofSeconds(quick ? 1 : 35)); // The heap shrinks after 15 quiet seconds.
            ResidentMemory memory = first.memory();
            long missingPods =
                    (long) members.size() * nodes * MemberPopulation.PODS_PER_NODE
                            - countPods(first);

            long killNanos = System.nanoTime();
            first.process().close();
            Files.delete(launcher.kubeconfig());
            BenchmarkDaemon second = start(launcher, raftPort, closer);
            editEverywhere(second, members);
            double restartSeconds = (System.nanoTime() - killNanos) / 1e9;
            second.awaitIdle();
            return new Result(memory, restartSeconds, countMoves(second), missingPods);
        }
    }

    private static BenchmarkDaemon start(DaemonLauncher launcher, int raftPort, Closer closer)
            throws IOException {
        var daemon = BenchmarkDaemon.await(launcher, launcher.start(raftPort, 0, ""));
        closer.register(daemon::close);
        return daemon;
    }

    private static void editEverywhere(BenchmarkDaemon daemon, List<BareMember> members) {
        daemon.patch(
                EDITED,
                """
                {"spec": {"template": {"spec": {"containers": [{"name": "main", "image": "nginx:edited"}]}}}}
                """);
        for (BareMember member : members) {
            BenchmarkPoller.untilTrue(
                    TIMEOUT,
                    Duration.ofMillis(100),
                    "the edit in " + member.name(),
                    () ->
                            member.server()
                                    .api()
                                    .find(EDITED)
                                    .orElseThrow()
                                    .toJson()
                                    .contains("nginx:edited"));
        }
    }

    /** Pages as kubectl does. */
    private static int countPods(BenchmarkDaemon daemon) {
        Set<String> names = new HashSet<>();
        Optional<String> next = Optional.of("");
        while (next.isPresent()) {
            Document page = daemon.api().find("/api/v1/pods?limit=500" + next.get()).orElseThrow();
            page.items("items").forEach(pod -> names.add(pod.at("/metadata/name").asText()));
            next = page.optionalText("metadata", "continue").map(token -> "&continue=" + token);
        }
        return names.size();
    }

    private static long countMoves(BenchmarkDaemon daemon) {
        return daemon.api().list("/apis/portolan.dev/v1alpha1/placements").stream()
                .map(Placement::read)
                .filter(placement -> placement.status().history().size() > 1)
                .count();
    }
}
