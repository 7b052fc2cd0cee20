package dev.portolan.benchmarks.control;

import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;

import dev.portolan.benchmarks.LoadGenerator;
import dev.portolan.benchmarks.ResultRow;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A benchmark of the longest write stall while a node snapshots 1 GB of state. It reports the
 * median over several snapshots, because the machine itself also pauses.
 */
final class SnapshotPauseBenchmark {
    private static final ByteString VALUE = ByteString.copyFromUtf8("x".repeat(256));
    private static final double WRITES_PER_SECOND = 200;

    private SnapshotPauseBenchmark() {}

    static ResultRow measure(Path directory, boolean quick) throws Exception {
        int rounds = quick ? 1 : 3;
        int count = quick ? 5_000 : 500_000;
        Duration duration = Duration.ofSeconds(quick ? 2 : 15);
        try (PortolanKeyValueCluster node = PortolanKeyValueCluster.start(1, "6g", directory);
                KeyValueClient client = KeyValueClient.connect(node.awaitLeaderPort(), 4)) {
            LargeStateBenchmark.fill(client, count);
            var _ = client.status(true).orElseThrow();
            List<Double> baselineMillis = new ArrayList<>();
            List<Double> snapshotMillis = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                baselineMillis.add(maxWriteMillis(client, duration));
                CompletableFuture<Void> snapshot =
                        CompletableFuture.runAsync(
                                client::triggerSnapshot,
                                CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS));
                snapshotMillis.add(maxWriteMillis(client, duration));
                snapshot.join();
            }
            String label =
                    "longest write while a snapshot of %,d objects of 2 KB is taken"
                            .formatted(count);
            return ResultRow.atMost(label, Quantiles.median().compute(snapshotMillis), "ms", 50)
                    .withPeer("%.3g ms without", Quantiles.median().compute(baselineMillis));
        }
    }

    private static double maxWriteMillis(KeyValueClient client, Duration duration)
            throws Exception {
        Duration warmUp = Duration.ofSeconds(1);
        return LoadGenerator.runAtRate(WRITES_PER_SECOND, 2, warmUp, duration, client.writes(VALUE))
                .quantileMillis(1);
    }
}
