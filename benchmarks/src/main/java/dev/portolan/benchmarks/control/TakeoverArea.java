package dev.portolan.benchmarks.control;

import com.google.protobuf.ByteString;

import dev.portolan.benchmarks.Area;
import dev.portolan.benchmarks.Row;
import dev.portolan.benchmarks.ScratchFolder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The suite {@code portolan bench takeover}: the time until a three-node cluster with default settings accepts writes, after bootstrap and after its leader is killed.
 */
public final class TakeoverArea implements Area {
    private static final ByteString VALUE = ByteString.copyFromUtf8("x".repeat(256));
    private static final Duration BREATH = Duration.ofMillis(500);

    @Override
    public String name() {
        return "takeover";
    }

    @Override
    public List<Row> run(boolean quick) throws Exception {
        try (ScratchFolder folder = ScratchFolder.create("portolan-bench-takeover")) {
            return measure(folder.path(), quick);
        }
    }

    private static List<Row> measure(Path folder, boolean quick)
            throws IOException, InterruptedException {
        int starts = quick ? 1 : 9;
        int kills = quick ? 5 : 40;
        StartingDaemons.prepare();
        List<Double> ready = new ArrayList<>();
        for (int i = 0; i < starts; i++) {
            ready.add(
                    StartingDaemons.measure(Files.createDirectory(folder.resolve("daemons-" + i))));
        }
        Collections.sort(ready);
        try (PortolanNodes nodes = PortolanNodes.start(3, "1g", folder)) {
            write(nodes.leader());
            List<Double> takeovers = new ArrayList<>();
            for (int i = 0; i < kills; i++) {
                int leader = nodes.leader();
                nodes.kill(leader);
                long killed = System.nanoTime();
                write(nodes.leader());
                takeovers.add(seconds(killed));
                nodes.revive(leader);
                Thread.sleep(BREATH);
            }
            Collections.sort(takeovers);
            return List.of(
                    Row.of(
                            "three daemons that begin, from the start of the last to a write by its"
                                    + " API,"
                                    + " median of %d (longest %.2f s)"
                                            .formatted(starts, ready.getLast()),
                            ready.get(starts / 2),
                            "s",
                            new Row.Goal.AtMost(5)),
                    Row.of(
                            "kill -9 of the leader to the next write, p99 of %d (median %.2f s)"
                                    .formatted(kills, takeovers.get(kills / 2)),
                            takeovers.get((int) Math.ceil(0.99 * (kills - 1))),
                            "s",
                            new Row.Goal.AtMost(3)));
        }
    }

    private static void write(int port) {
        try (KeyValueClient client = KeyValueClient.connect(port, 1)) {
            client.put(0, "takeover", VALUE);
        }
    }

    private static double seconds(long since) {
        return (System.nanoTime() - since) / 1e9;
    }
}
