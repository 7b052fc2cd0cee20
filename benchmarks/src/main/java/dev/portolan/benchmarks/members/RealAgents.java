package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.Row;
import dev.portolan.model.fixture.LabLayout;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A benchmark of the agent in the real clusters of the {@link Lab}: its idle CPU and memory use, and the duration of a join.
 */
record RealAgents(Lab lab) {
    private static final Duration IDLE_WINDOW = Duration.ofSeconds(40);
    private static final double GOAL_MEBIBYTES = 150;
    private static final double GOAL_CORE_PERCENT = 2;
    private static final double GOAL_JOIN_SECONDS = 30;

    List<Row> measure() throws Exception {
        List<Row> rows = new ArrayList<>(idle());
        double seconds = Latencies.of(0, 3, _ -> joinMillis()).quantile(0.5) / 1000;
        rows.add(
                Row.of(
                        "join of a real cluster until it is Ready with its agent (image already on"
                                + " the node), median of 3",
                        seconds,
                        "s",
                        new Row.Goal.AtMost(GOAL_JOIN_SECONDS)));
        return rows;
    }

    private List<Row> idle() throws IOException, InterruptedException {
        long node =
                Long.parseLong(
                        Files.readString(LabLayout.clusterFolder("alpha").resolve("pid")).strip());
        ProcessHandle agent =
                ProcessHandle.of(node).stream()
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
                Row.of(
                        "idle agent with two peers, resident memory",
                        DaemonProcess.residentMebibytes(agent.pid()),
                        "MiB",
                        new Row.Goal.AtMost(GOAL_MEBIBYTES)),
                Row.of(
                        "idle agent with two peers, CPU",
                        100.0 * used.toMillis() / IDLE_WINDOW.toMillis(),
                        "% of a core",
                        new Row.Goal.AtMost(GOAL_CORE_PERCENT)));
    }

    private double joinMillis() throws IOException {
        lab.run(
                "shell",
                "portolan",
                "unjoin",
                "beta",
                "--member-kubeconfig="
                        + LabLayout.clusterFolder("beta").resolve("admin.kubeconfig"));
        long startNanos = System.nanoTime();
        lab.run("join", "beta");
        return (System.nanoTime() - startNanos) / 1e6;
    }
}
