package dev.portolan.benchmarks.control;

import dev.portolan.benchmarks.InProcessCluster;
import dev.portolan.benchmarks.LoadGenerator;
import dev.portolan.benchmarks.LoadGenerator.Result;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.control.engines.LocalControlCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;

/**
 * A comparison of the write latency of a single node with a plain append and fsync of the same
 * payload.
 */
final class FsyncComparison {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final double GOAL_FACTOR = 1.3;
    private static final double GOAL_ALLOWANCE_MILLIS = 0.3;
    private static final String VALUE = "x".repeat(256);

    private FsyncComparison() {}

    static ResultRow measure(Path directory, boolean quick) throws Exception {
        Duration warmUp = Duration.ofSeconds(quick ? 1 : 10);
        Duration duration = Duration.ofSeconds(quick ? 1 : 10);
        try (LocalControlCluster cluster = InProcessCluster.start(1, directory)) {
            cluster.awaitReady(TIMEOUT);
            ResourceStore store = cluster.nodes().getFirst().store();
            ResourceKey key =
                    new ResourceKey(ResourceType.CONFIG_MAPS, new Namespace("bench"), "one");
            store.write(Write.create(key, value(-1)));
            double fsyncBeforeMillis =
                    measureFsync(directory.resolve("bare"), duration).quantileMillis(0.5);
            LoadGenerator.Operation write =
                    (worker, number) ->
                            store.write(new Write.Update(key, value(number), Optional.empty()));
            double writeMillis =
                    LoadGenerator.saturate(1, warmUp, duration, write).quantileMillis(0.5);
            double fsyncAfterMillis =
                    measureFsync(directory.resolve("bare"), duration).quantileMillis(0.5);
            double fsyncMillis = (fsyncBeforeMillis + fsyncAfterMillis) / 2;
            return ResultRow.atMost(
                            "one write, 1 client, 1 node, 256 bytes (median)",
                            writeMillis,
                            "ms",
                            GOAL_FACTOR * fsyncMillis + GOAL_ALLOWANCE_MILLIS)
                    .withPeer("a bare append and fsync %.3g ms", fsyncMillis);
        }
    }

    private static Result measureFsync(Path file, Duration duration) throws Exception {
        ByteBuffer bytes = ByteBuffer.allocate(VALUE.length());
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            return LoadGenerator.saturate(
                    1, Duration.ofSeconds(1), duration, (worker, number) -> append(channel, bytes));
        }
    }

    private static void append(FileChannel channel, ByteBuffer bytes) throws IOException {
        bytes.clear();
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
        channel.force(false);
    }

    private static Document value(long number) {
        return Document.parse("{\"data\":{\"n\":\"" + number + "\",\"v\":\"" + VALUE + "\"}}");
    }
}
