package dev.portolan.chaos.control;

import dev.portolan.chaos.control.ResourceSample.Metric;
import dev.portolan.control.engines.LogEngine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A soak test that runs three nodes under a steady load and samples their resource usage. After a
 * warm-up of a quarter of the run, usage must stop growing.
 */
final class SoakRun {
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(15);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
    private static final int WARM_UP_DIVISOR = 4;

    private final Path directory;
    private final Duration duration;
    private final Consumer<String> progress;
    private final Map<Integer, List<ResourceSample>> samplesByNode = new TreeMap<>();

    /**
     * The result of a soak test.
     *
     * @param written the number of acknowledged writes
     * @param finalUsage each node's last sample, as text
     * @param violations empty if the test passed
     */
    record Outcome(long written, long failed, String finalUsage, List<String> violations) {
        Outcome {
            violations = List.copyOf(violations);
        }
    }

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

    Outcome run() throws IOException, InterruptedException {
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
                    String usage = describeLatestSamples();
                    progress.accept(
                            "minute %d: %d written, %d failed; %s"
                                    .formatted(minutes, load.written(), load.failed(), usage));
                }
            }
            load.stop();
            List<String> violations = violations();
            violations.addAll(uncompactedLogs(cluster));
            return new Outcome(load.written(), load.failed(), describeLatestSamples(), violations);
        }
    }

    private void sampleNodes(ChaosCluster cluster) throws IOException {
        for (int node : cluster.nodes()) {
            List<String> words = cluster.call(node, "gauge", REQUEST_TIMEOUT);
            var sample =
                    new ResourceSample(
                            Long.parseLong(words.get(0)),
                            Long.parseLong(words.get(1)),
                            Long.parseLong(words.get(2)),
                            sizeBytes(cluster.dataDirectory(node)));
            samplesByNode.computeIfAbsent(node, key -> new ArrayList<>()).add(sample);
        }
    }

    private List<String> violations() {
        List<String> violations = new ArrayList<>();
        samplesByNode.forEach((node, samples) -> {
            List<ResourceSample> afterWarmUp =
                    samples.subList(samples.size() / WARM_UP_DIVISOR, samples.size());
            for (Metric metric : Metric.ALL) {
                List<Double> values =
                        afterWarmUp.stream().map(metric.extractor()::applyAsDouble).toList();
                for (String violation : metric.limit().violations(values)) {
                    violations.add("node %d: %s %s".formatted(node, metric.unit(), violation));
                }
            }
        });
        return violations;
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

    private String describeLatestSamples() {
        return samplesByNode.entrySet().stream()
                .map(entry -> "node %d: %s".formatted(entry.getKey(), entry.getValue().getLast()))
                .collect(Collectors.joining("; "));
    }

    private static long sizeBytes(Path directory) throws IOException {
        long bytes = 0;
        for (String name : DirectoryTrees.listFiles(directory)) {
            // A file that was deleted after it was listed has length 0.
            bytes += directory.resolve(name).toFile().length();
        }
        return bytes;
    }
}
