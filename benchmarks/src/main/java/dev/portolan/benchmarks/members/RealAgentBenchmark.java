package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.ResultRow;
import dev.portolan.model.fixture.LabLayout;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A benchmark of the agent in the real clusters of the {@link BenchmarkLab}: its idle CPU and
 * memory use, and the duration of a join.
 */
record RealAgentBenchmark(BenchmarkLab lab) {
    private static final Duration IDLE_WINDOW = Duration.ofSeconds(40);
    private static final double GOAL_MEBIBYTES = 150;
    private static final double GOAL_CORE_PERCENT = 2;
    private static final double GOAL_JOIN_SECONDS = 30;

    List<ResultRow> measure() throws Exception {
        List<ResultRow> rows = new ArrayList<>(measureIdle());
        double seconds = LatencySamples.collect(0, 3, _ -> joinMillis()).quantile(0.5) / 1000;
        rows.add(
                ResultRow.of(
                        "join of a real cluster until it is Ready with its agent (image already on"
                                + " the node), median of 3",
                        seconds,
                        "s",
                        new ResultRow.Goal.AtMost(GOAL_JOIN_SECONDS)));
        return rows;
    }

    private List<ResultRow> measureIdle() throws IOException, InterruptedException {
        long nodePid =
                Long.parseLong(
                        Files.readString(LabLayout.clusterDirectory("alpha").resolve("pid"))
                                .strip());
        ProcessHandle agent =
                ProcessHandle.of(nodePid).stream()
                        .flatMap(ProcessHandle::descendants)
                        .filter(process ->
                                process.info()
                                        .commandLine()
                                        .orElse("")
                                        .contains("portolan.jar agent"))
                        .findFirst()
                        .orElseThrow(() ->
                                new IOException(
                                        "alpha runs no agent; start the lab without --no-agents"));
        Duration before = agent.info().totalCpuDuration().orElseThrow();
        Thread.sleep(IDLE_WINDOW);
        Duration used = agent.info().totalCpuDuration().orElseThrow().minus(before);
        return List.of(
                ResultRow.of(
                        "idle agent with two peers, resident memory",
                        BenchmarkDaemon.residentMebibytes(agent.pid()),
                        "MiB",
                        new ResultRow.Goal.AtMost(GOAL_MEBIBYTES)),
                ResultRow.of(
                        "idle agent with two peers, CPU",
                        100.0 * used.toMillis() / IDLE_WINDOW.toMillis(),
                        "% of a core",
                        new ResultRow.Goal.AtMost(GOAL_CORE_PERCENT)));
    }

    private double joinMillis() throws IOException {
        lab.run(
                "shell",
                "portolan",
                "unjoin",
                "beta",
                "--member-kubeconfig="
                        + LabLayout.clusterDirectory("beta").resolve("admin.kubeconfig"));
        long startNanos = System.nanoTime();
        lab.run("join", "beta");
        return (System.nanoTime() - startNanos) / 1e6;
    }
}
