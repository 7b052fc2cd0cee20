package dev.portolan.benchmarks.control;

import com.google.protobuf.ByteString;

import dev.portolan.benchmarks.Load;
import dev.portolan.benchmarks.Row;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A benchmark of the longest write stall while a node snapshots 1 GB of state. It reports the median over several snapshots, because the machine itself also pauses.
 */
final class SnapshotPause {
    private static final ByteString VALUE = ByteString.copyFromUtf8("x".repeat(256));
    private static final double WRITES_A_SECOND = 200;
    private static final int ROUNDS = 3;

    private SnapshotPause() {}

    static Row measure(Path folder, boolean quick) throws Exception {
        int count = quick ? 20_000 : 500_000;
        Duration time = Duration.ofSeconds(quick ? 4 : 15);
        try (PortolanNodes node = PortolanNodes.start(1, "6g", folder);
                KeyValueClient client = KeyValueClient.connect(node.leader(), 4)) {
            ManyObjects.fill(client, count);
            var _ = client.status(true).orElseThrow();
            List<Double> without = new ArrayList<>();
            List<Double> with = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                without.add(longest(client, time));
                CompletableFuture<Void> snapshot =
                        CompletableFuture.runAsync(
                                client::snapshot,
                                CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS));
                with.add(longest(client, time));
                snapshot.join();
            }
            Collections.sort(without);
            Collections.sort(with);
            return new Row(
                    "longest write while a snapshot of %,d objects of 2 KB is taken"
                            .formatted(count),
                    with.get(ROUNDS / 2),
                    "ms",
                    new Row.Goal.AtMost(50),
                    Optional.of(
                            String.format(
                                    Locale.ROOT, "%.3g ms without", without.get(ROUNDS / 2))));
        }
    }

    private static double longest(KeyValueClient client, Duration time) throws Exception {
        return Load.pace(
                        WRITES_A_SECOND,
                        2,
                        Duration.ofSeconds(1),
                        time,
                        (caller, number) -> client.put(caller, "k" + caller, VALUE))
                .quantile(1);
    }
}
