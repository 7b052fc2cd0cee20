package dev.portolan.chaos.control;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The resource usage of one JVM at one moment.
 *
 * @param heapBytes the size of the objects that survive a full garbage collection
 * @param diskBytes the total size of the process's files
 * @param series the number of its metric series
 */
public record ResourceSample(
        long pid,
        long heapBytes,
        long residentBytes,
        long threads,
        long openFiles,
        long diskBytes,
        long series) {
    private static final double MEBIBYTE = 1024 * 1024;

    /** A resource whose usage must stay within a limit during a soak test. */
    record Metric(String unit, ToDoubleFunction<ResourceSample> extractor, GrowthLimit limit) {
        /**
         * All checked resources. Disk usage oscillates by the 64 MiB that are written between two
         * snapshots. At its peak it covers the entries since the second-newest snapshot, the
         * segments at both ends, and three snapshots.
         */
        static final List<Metric> ALL =
                List.of(
                        mebibytes("of heap", ResourceSample::heapBytes, 8, 200),
                        mebibytes("resident", ResourceSample::residentBytes, 64, 768),
                        new Metric("threads", ResourceSample::threads, new GrowthLimit(4, 200)),
                        new Metric(
                                "open files", ResourceSample::openFiles, new GrowthLimit(6, 300)),
                        mebibytes("on disk", ResourceSample::diskBytes, 64, 400),
                        new Metric("series", ResourceSample::series, new GrowthLimit(100, 5000)));

        private static Metric mebibytes(
                String what, ToDoubleFunction<ResourceSample> bytes, int growth, int maximum) {
            return new Metric(
                    "MiB " + what,
                    sample -> bytes.applyAsDouble(sample) / MEBIBYTE,
                    new GrowthLimit(growth, maximum));
        }
    }

    /**
     * Measures a JVM on this Linux machine from outside, also one in a container. The JVM pauses
     * for a full garbage collection.
     */
    public static ResourceSample measure(long pid, Path directory, long series) throws IOException {
        Path proc = Path.of("/proc/" + pid);
        long heapBytes = number("Total +\\d+", classHistogram(pid));
        String status = Files.readString(proc.resolve("status"));
        try (Stream<Path> openFiles = Files.list(proc.resolve("fd"))) {
            return new ResourceSample(
                    pid,
                    heapBytes,
                    number("VmRSS:", status) * 1024,
                    number("Threads:", status),
                    openFiles.count(),
                    DirectoryTrees.sizeBytes(directory),
                    series);
        }
    }

    private static String classHistogram(long pid) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process =
                new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram")
                        .redirectErrorStream(true)
                        .start();
        try (var output = process.getInputStream()) {
            return new String(output.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static long number(String label, String text) throws IOException {
        var line = Pattern.compile("(?m)^" + label + "\\s+(\\d+)").matcher(text);
        if (!line.find()) {
            throw new IOException("expected a line with " + label + " in: " + text);
        }
        return Long.parseLong(line.group(1));
    }

    @Override
    public String toString() {
        return Metric.ALL.stream()
                .map(metric ->
                        "%.0f %s".formatted(metric.extractor.applyAsDouble(this), metric.unit))
                .collect(Collectors.joining(", "));
    }
}
