package dev.portolan.benchmarks.control;

import com.google.protobuf.ByteString;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ScratchDirectory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * The suite {@code portolan bench takeover}: the time until a three-node cluster with default
 * settings accepts writes, after bootstrap and after its leader is killed.
 */
public final class TakeoverSuite implements BenchmarkSuite {
    private static final ByteString VALUE = ByteString.copyFromUtf8("x".repeat(256));
    private static final Duration PAUSE_BETWEEN_KILLS = Duration.ofMillis(500);

    @Override
    public String name() {
        return "takeover";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        try (ScratchDirectory directory = ScratchDirectory.create("portolan-bench-takeover")) {
            measure(directory.path(), quick, rows);
        }
    }

    private static void measure(Path directory, boolean quick, Consumer<ResultRow> rows)
            throws IOException, InterruptedException {
        int starts = quick ? 1 : 9;
        int kills = quick ? 2 : 40;
        DaemonLauncher.createClassArchive();
        List<Double> startupSeconds = new ArrayList<>();
        for (int i = 0; i < starts; i++) {
            startupSeconds.add(
                    ClusterBootstrapBenchmark.measure(
                            Files.createDirectory(directory.resolve("daemons-" + i))));
        }
        Collections.sort(startupSeconds);
        String bootstrap =
                "bootstrap of three daemons, from the start of the last to a write through"
                        + " its API, "
                        + "median of %d (longest %.2f s)"
                                .formatted(starts, startupSeconds.getLast());
        rows.accept(ResultRow.atMost(bootstrap, startupSeconds.get(starts / 2), "s", 5));
        try (PortolanKeyValueCluster nodes = PortolanKeyValueCluster.start(3, "1g", directory)) {
            write(nodes.awaitLeaderPort());
            List<Double> failoverSeconds = new ArrayList<>();
            for (int i = 0; i < kills; i++) {
                int leader = nodes.awaitLeaderPort();
                nodes.kill(leader);
                long killedAtNanos = System.nanoTime();
                write(nodes.awaitLeaderPort());
                failoverSeconds.add(secondsSince(killedAtNanos));
                nodes.startNode(leader);
                Thread.sleep(PAUSE_BETWEEN_KILLS);
            }
            Collections.sort(failoverSeconds);
            String takeover =
                    "kill -9 of the leader to the next write, p99 of %d (median %.2f s)"
                            .formatted(kills, failoverSeconds.get(kills / 2));
            double p99 = failoverSeconds.get((int) Math.ceil(0.99 * (kills - 1)));
            rows.accept(ResultRow.atMost(takeover, p99, "s", 3));
        }
    }

    private static void write(int port) {
        try (KeyValueClient client = KeyValueClient.connect(port, 1)) {
            client.put(0, "takeover", VALUE);
        }
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
