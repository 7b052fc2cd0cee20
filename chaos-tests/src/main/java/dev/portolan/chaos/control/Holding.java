package dev.portolan.chaos.control;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The resource usage of one node at one moment.
 * @param memory the memory in use after a garbage collection
 * @param disk the total size of the node's files
 */
record Holding(long memory, long threads, long files, long disk) {
    private static final long MEBIBYTE = 1024 * 1024;

    /**
 * A resource whose usage must stay within a limit during a soak test.
 */
    record Measure(String unit, ToDoubleFunction<Holding> of, Flatness flatness) {
        /**
 * All checked resources. Disk usage oscillates by the 64 MiB that are written between two snapshots. At its peak it covers the entries since the second-newest snapshot, the segments at both ends, and three snapshots.
 */
        static final List<Measure> ALL =
                List.of(
                        new Measure(
                                "MiB of memory",
                                holding -> holding.memory() / (double) MEBIBYTE,
                                new Flatness(8, 200)),
                        new Measure("threads", Holding::threads, new Flatness(4, 200)),
                        new Measure("open files", Holding::files, new Flatness(6, 300)),
                        new Measure(
                                "MiB on disk",
                                holding -> holding.disk() / (double) MEBIBYTE,
                                new Flatness(64, 400)));

        double of(Holding holding) {
            return of.applyAsDouble(holding);
        }
    }

    @Override
    public String toString() {
        return "%d MiB, %d threads, %d files, %d MiB on disk"
                .formatted(memory / MEBIBYTE, threads, files, disk / MEBIBYTE);
    }
}
