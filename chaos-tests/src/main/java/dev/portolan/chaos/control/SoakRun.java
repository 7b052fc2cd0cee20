package dev.portolan.chaos.control;

import dev.portolan.control.engines.LogEngine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A soak test that runs three nodes under a steady load and samples their resource usage. */
final class SoakRun {
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(15);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

    private final Path directory;
    private final Duration duration;
    private final Consumer<String> progress;
    private final ResourceHistory history = new ResourceHistory();

    /**
     * Creates a soak test.
     *
     * @param directory an empty directory, in which logs and node data remain afterwards
     * @param progress receives a progress line once a minute
     */
    SoakRun(Path directory, Duration duration, Consumer<String> progress) {
        this.directory = directory;
        this.duration = duration;
        this.progress = progress;
    }

    SoakOutcome run() throws IOException, InterruptedException {
        try (ChaosCluster cluster =
                new ChaosCluster(
                        directory,
                        LogEngine.EMBEDDED,
                        new ProxyNetwork(List.of()),
                        Optional.empty(),
                        Optional.empty())) {
            cluster.startAll();
            cluster.awaitAllReady(READY_TIMEOUT);
            SteadyLoad load =
                    new SteadyLoad(cluster.nodes().stream().map(cluster::clientAddress).toList());
            load.start();
            long startNanos = System.nanoTime();
            long minutes = 0;
            while (System.nanoTime() - startNanos < duration.toNanos()) {
                Thread.sleep(SAMPLE_INTERVAL);
                sampleNodes(cluster);
                Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
                if (elapsed.toMinutes() > minutes) {
                    minutes = elapsed.toMinutes();
                    progress.accept(
                            "minute %d: %d written, %d failed; %s"
                                    .formatted(minutes, load.written(), load.failed(), history));
                }
            }
            load.stop();
            List<String> violations = new ArrayList<>(history.violations(Set.of()));
            violations.addAll(uncompactedLogs(cluster));
            return new SoakOutcome(
                    duration.toMinutes(),
                    load.written(),
                    load.failed(),
                    history.toString(),
                    violations);
        }
    }

    private void sampleNodes(ChaosCluster cluster) throws IOException {
        int leader = cluster.leader(cluster.nodes()).orElse(0);
        for (int node : cluster.nodes()) {
            long pid = cluster.process(node).pid();
            history.add(
                    "node " + node,
                    node == leader,
                    ResourceSample.measure(pid, cluster.dataDirectory(node), 0));
        }
    }

    /**
     * Reports each node that still has its first log segment. A run that never triggers compaction
     * does not show that disk usage is bounded.
     */
    private static List<String> uncompactedLogs(ChaosCluster cluster) {
        return cluster.nodes().stream()
                .filter(node ->
                        Files.exists(
                                cluster.dataDirectory(node).resolve("journal").resolve("1.log")))
                .map(node -> "node " + node + " never compacted its log")
                .toList();
    }
}
