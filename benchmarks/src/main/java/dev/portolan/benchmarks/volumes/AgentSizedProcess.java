package dev.portolan.benchmarks.volumes;

import dev.portolan.benchmarks.ResidentMemory;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Replicates a volume three times in a JVM of its own, so that its memory can be measured. Prints
 * the seconds of the last round, the peak resident MiB of sender and receiver together, and the
 * bytes that they keep in the heap.
 */
public final class AgentSizedProcess {
    private AgentSizedProcess() {}

    /** Takes the volume, and a directory for the stores. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (var pair = new ReplicationPair(Path.of(arguments[0]), Path.of(arguments[1]))) {
            pair.replicate();
            pair.replicate();
            double seconds = pair.replicate().seconds();
            double peak = ResidentMemory.of(ProcessHandle.current().pid()).peakMebibytes();
            // The receiver holds its frame buffers until it has seen the connection end.
            Thread.sleep(Duration.ofSeconds(1));
            System.gc();
            long liveBytes =
                    ManagementFactory.getMemoryPoolMXBeans().stream()
                            .filter(pool -> pool.getType() == MemoryType.HEAP)
                            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                            .sum();
            System.out.println("result " + seconds + " " + peak + " " + liveBytes);
        }
    }
}
