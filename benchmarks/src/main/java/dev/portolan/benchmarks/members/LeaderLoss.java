package dev.portolan.benchmarks.members;

import com.google.common.io.Closer;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ToolOutput;
import dev.portolan.control.engines.LocalPorts;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Kills the leader of three nodes, and edits a Deployment through a survivor. The new leader has
 * never propagated an object, so that code is cold, as after any first change of leader.
 */
record LeaderLoss(DaemonLauncher launcher, BenchmarkDaemon leader, List<BareMember> members) {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final String MARK = "after-the-leader";

    /** Adds two nodes to a single one on the embedded engine. */
    List<BenchmarkDaemon> addFollowers(Closer closer) throws IOException, InterruptedException {
        List<BenchmarkDaemon> followers = List.of(add("second", closer), add("third", closer));
        nodes().require(launcher.node() + " +\\S+ +leader");
        return followers;
    }

    void measure(List<BenchmarkDaemon> followers, Consumer<ResultRow> rows)
            throws IOException, InterruptedException {
        String deployment = GrowthSuite.collection(0) + "/web-0";
        awaitIdle(followers);
        long writesBefore = writes();

        long startNanos = System.nanoTime();
        leader.process().close();
        BenchmarkPoller.untilTrue(
                TIMEOUT,
                POLL_INTERVAL,
                "a new leader",
                () -> tryMark(followers.getFirst(), deployment));
        BenchmarkPoller.untilTrue(
                TIMEOUT, POLL_INTERVAL, "the edit in all members", () -> allHaveMark(deployment));
        String edited = "the leader is killed, until all members have an edit";
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        rows.accept(ResultRow.atMost(edited, seconds, "s", 5));

        awaitIdle(followers);
        String rewritten = "the new leader's writes to unchanged copies";
        double needless = (double) (writes() - writesBefore - members.size());
        rows.accept(ResultRow.atMost(rewritten, needless, "writes", 0));
    }

    private static boolean tryMark(BenchmarkDaemon daemon, String deployment) {
        String patch = "{\"metadata\": {\"labels\": {\"%s\": \"\"}}}".formatted(MARK);
        return daemon.api()
                .send("PATCH", deployment, "application/merge-patch+json", patch)
                .isSuccess();
    }

    private boolean allHaveMark(String deployment) {
        return members.stream()
                .map(member -> member.server().api().find(deployment).orElseThrow())
                .allMatch(copy -> copy.labels().containsKey(MARK));
    }

    private BenchmarkDaemon add(String name, Closer closer)
            throws IOException, InterruptedException {
        int port = LocalPorts.findFree(1).getFirst();
        String leaderAddress = nodes().require(launcher.node() + " +(\\S+)").group(1);
        var joining = new DaemonLauncher(launcher.directory(), name);
        var process = joining.startJoining(port, launcher.node(), leaderAddress);
        closer.register(process::close);
        var _ = nodes("add", name + "=127.0.0.1:" + port);
        var follower = BenchmarkDaemon.await(joining, process);
        closer.register(follower.api()::close);
        follower.awaitIdle();
        nodes().require(name + " +\\S+ +voter");
        return follower;
    }

    /** Runs {@code portolan nodes} against the leader. */
    private ToolOutput nodes(String... arguments) throws IOException {
        String grpcPort =
                new ToolOutput(leader.process().readOutput())
                        .require("event=grpc-started url=\\S+:(\\d+)")
                        .group(1);
        List<String> command =
                DaemonLauncher.command(
                        "nodes",
                        "--kubeconfig=" + launcher.kubeconfig(),
                        "--grpc-port=" + grpcPort);
        return ToolOutput.of(Stream.concat(command.stream(), Stream.of(arguments)).toList());
    }

    private static void awaitIdle(List<BenchmarkDaemon> daemons) throws InterruptedException {
        for (BenchmarkDaemon daemon : daemons) {
            daemon.awaitIdle();
        }
    }

    private long writes() throws IOException, InterruptedException {
        long writes = 0;
        for (BareMember member : members) {
            writes += member.deploymentWrites(launcher.adminToken());
        }
        return writes;
    }
}
