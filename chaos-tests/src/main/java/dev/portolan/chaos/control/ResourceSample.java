package dev.portolan.chaos.control;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The resource usage of one node at one moment.
 *
 * @param memoryBytes the memory in use after a garbage collection
 * @param diskBytes the total size of the node's files
 */
record ResourceSample(long memoryBytes, long threads, long openFiles, long diskBytes) {
    private static final long MEBIBYTE = 1024 * 1024;

    /** A resource whose usage must stay within a limit during a soak test. */
    record Metric(String unit, ToDoubleFunction<ResourceSample> extractor, GrowthLimit limit) {
        /**
         * All checked resources. Disk usage oscillates by the 64 MiB that are written between two
         * snapshots. At its peak it covers the entries since the second-newest snapshot, the
         * segments at both ends, and three snapshots.
         */
        static final List<Metric> ALL =
                List.of(
                        new Metric(
                                "MiB of memory",
                                sample -> sample.memoryBytes() / (double) MEBIBYTE,
                                new GrowthLimit(8, 200)),
                        new Metric("threads", ResourceSample::threads, new GrowthLimit(4, 200)),
                        new Metric(
                                "open files", ResourceSample::openFiles, new GrowthLimit(6, 300)),
                        new Metric(
                                "MiB on disk",
                                sample -> sample.diskBytes() / (double) MEBIBYTE,
                                new GrowthLimit(64, 400)));
    }

    @Override
    public String toString() {
        return "%d MiB, %d threads, %d files, %d MiB on disk"
                .formatted(memoryBytes / MEBIBYTE, threads, openFiles, diskBytes / MEBIBYTE);
    }
}
