package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.ResidentMemory;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.model.fixture.LabLayout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A benchmark of the agent in the real clusters of the {@link BenchmarkLab}: its idle CPU and
 * memory use, and the duration of a join. The agent is Portolan's pod in each member; it sends
 * heartbeats and measures the latency to the other members.
 */
record RealAgentBenchmark(BenchmarkLab lab, boolean quick) {
    private static final double GOAL_MEBIBYTES = 150;
    private static final double GOAL_CORE_PERCENT = 2;
    private static final double GOAL_JOIN_SECONDS = 30;

    void measure(Consumer<ResultRow> rows) throws Exception {
        measureIdle(Duration.ofSeconds(quick ? 5 : 40)).forEach(rows);
        int joins = quick ? 1 : 3;
        double seconds = LatencySamples.collect(0, joins, _ -> joinMillis()).quantile(0.5) / 1000;
        String label =
                "join of a real cluster until it is Ready with its agent (image already on"
                        + " the node), median of "
                        + joins;
        rows.accept(ResultRow.atMost(label, seconds, "s", GOAL_JOIN_SECONDS));
    }

    private List<ResultRow> measureIdle(Duration window) throws IOException, InterruptedException {
        Path pidFile = LabLayout.clusterDirectory("alpha").resolve("pid");
        long nodePid = Long.parseLong(Files.readString(pidFile).strip());
        ProcessHandle agent =
                ProcessHandle.of(nodePid).stream()
                        .flatMap(ProcessHandle::descendants)
                        .filter(RealAgentBenchmark::isAgent)
                        .findFirst()
                        .orElseThrow(() ->
                                new IOException(
                                        "alpha runs no agent; start the lab without --no-agents"));
        Duration before = agent.info().totalCpuDuration().orElseThrow();
        Thread.sleep(window);
        Duration used = agent.info().totalCpuDuration().orElseThrow().minus(before);
        return List.of(
                ResultRow.atMost(
                        "idle agent with two peers, resident memory",
                        ResidentMemory.of(agent.pid()).mebibytes(),
                        "MiB",
                        GOAL_MEBIBYTES),
                ResultRow.atMost(
                        "idle agent with two peers, CPU",
                        100.0 * used.toMillis() / window.toMillis(),
                        "% of a core",
                        GOAL_CORE_PERCENT));
    }

    private static boolean isAgent(ProcessHandle process) {
        return process.info().commandLine().orElse("").contains("portolan.jar agent");
    }

    private double joinMillis() throws IOException {
        Path kubeconfig = LabLayout.clusterDirectory("beta").resolve("admin.kubeconfig");
        lab.run("shell", "portolan", "unjoin", "beta", "--member-kubeconfig=" + kubeconfig);
        long startNanos = System.nanoTime();
        lab.run("join", "beta");
        return (System.nanoTime() - startNanos) / 1e6;
    }
}
