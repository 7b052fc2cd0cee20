package dev.portolan.benchmarks.control;

import com.google.protobuf.ByteString;

import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.control.kv.StatusResponse;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** A benchmark of the heap use and crash recovery time of one node with 100,000 objects of 2 KB. */
final class LargeStateBenchmark {
    private static final int VALUE_BYTES = 2_048;
    private static final int WRITERS = 64;

    private LargeStateBenchmark() {}

    static List<ResultRow> measure(Path directory, boolean quick) throws Exception {
        int count = quick ? 5_000 : 100_000;
        try (PortolanKeyValueCluster node = PortolanKeyValueCluster.start(1, "2g", directory)) {
            double megabytes = (double) count * VALUE_BYTES / 1e6;
            double emptyHeap = heapMegabytes(node);
            try (KeyValueClient client = KeyValueClient.connect(node.awaitLeaderPort(), 4)) {
                fill(client, count);
            }
            double fullHeap = heapMegabytes(node);
            long start = System.nanoTime();
            node.restart();
            node.awaitLeaderPort();
            double restartSeconds = (System.nanoTime() - start) / 1e9;
            String label = "%,d objects of 2 KB: ".formatted(count);
            String heap = label + "heap, as a multiple of the data (%,.0f MB)".formatted(megabytes);
            return List.of(
                    ResultRow.atMost(heap, (fullHeap - emptyHeap) / megabytes, "x", 2.5),
                    ResultRow.atMost(label + "kill -9 to ready again", restartSeconds, "s", 5));
        }
    }

    static void fill(KeyValueClient client, int count)
            throws InterruptedException, ExecutionException {
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> writers =
                    IntStream.range(0, WRITERS)
                            .<Future<?>>mapToObj(writer ->
                                    executor.submit(() -> {
                                        for (int i = writer; i < count; i += WRITERS) {
                                            client.put(writer, "object-" + i, value(i));
                                        }
                                        return null;
                                    }))
                            .toList();
            for (Future<?> writer : writers) {
                writer.get();
            }
        }
    }

    private static double heapMegabytes(PortolanKeyValueCluster node) {
        try (KeyValueClient client = KeyValueClient.connect(node.awaitLeaderPort(), 1)) {
            return client.status(true).map(StatusResponse::getHeapBytes).orElseThrow() / 1e6;
        }
    }

    /** Returns a 2 KB value that differs for each object. */
    private static ByteString value(int number) {
        String text = Integer.toHexString(Integer.hashCode(number) * 0x9E3779B9);
        return ByteString.copyFromUtf8(
                text.repeat(VALUE_BYTES / text.length() + 1).substring(0, VALUE_BYTES));
    }
}
