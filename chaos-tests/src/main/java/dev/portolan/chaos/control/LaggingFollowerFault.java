package dev.portolan.chaos.control;

import dev.portolan.control.engines.LogEngine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A fault that keeps a follower down until its peers have compacted the entries that it needs next,
 * so that it must catch up from a snapshot.
 */
final class LaggingFollowerFault {
    /**
     * The write volumes that force compaction. Entries are dropped only once two snapshots cover
     * them and they are older than the tail that the log retains.
     */
    private static final long BYTES_BEFORE_FIRST_SNAPSHOT = 20L << 20;

    private static final long BYTES_BEFORE_SECOND_SNAPSHOT = 36L << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Atomix checks only every ten seconds whether it can compact its log. */
    private static final Duration ATOMIX_COMPACTION_WAIT = Duration.ofSeconds(8);

    private static final String FIRST_SEGMENT = "1.log";

    private final ChaosCluster cluster;
    private final List<String> events;

    LaggingFollowerFault(ChaosCluster cluster, List<String> events) {
        this.cluster = cluster;
        this.events = events;
    }

    List<String> inject(int node) throws IOException, InterruptedException {
        cluster.process(node).kill();
        List<Integer> others = cluster.nodesExcept(node);
        try (BulkWriter writer =
                new BulkWriter(() -> cluster.clientAddress(cluster.awaitLeader(others, TIMEOUT)))) {
            writer.write(BYTES_BEFORE_FIRST_SNAPSHOT);
            for (int other : others) {
                cluster.call(other, "compact", TIMEOUT);
            }
            writer.write(BYTES_BEFORE_SECOND_SNAPSHOT);
        }
        for (int other : others) {
            awaitCompaction(other);
        }
        List<String> before = snapshots(node);
        cluster.start(node);
        cluster.awaitReady(node, TIMEOUT);
        List<String> after = snapshots(node);
        long missedMebibytes = (BYTES_BEFORE_FIRST_SNAPSHOT + BYTES_BEFORE_SECOND_SNAPSHOT) >> 20;
        events.add(
                "node %d: killed, missed %d MiB, had snapshots %s and has %s"
                        .formatted(node, missedMebibytes, before, after));
        return after.equals(before)
                ? List.of("node " + node + " has caught up without a snapshot")
                : List.of();
    }

    /** Requests compaction until the node has deleted its first log segment. */
    private void awaitCompaction(int node) throws IOException, InterruptedException {
        if (cluster.engine() == LogEngine.ATOMIX) {
            cluster.call(node, "compact", TIMEOUT);
            Thread.sleep(ATOMIX_COMPACTION_WAIT);
            return;
        }
        Path firstSegment = cluster.dataDirectory(node).resolve("journal").resolve(FIRST_SEGMENT);
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (Files.exists(firstSegment)) {
            if (System.nanoTime() > deadlineNanos) {
                throw new ClusterStuckException("node " + node + " did not compact its log");
            }
            cluster.call(node, "compact", TIMEOUT);
            Thread.sleep(200);
        }
    }

    /** Returns the node's snapshot file names, each of which identifies the last included entry. */
    private List<String> snapshots(int node) throws IOException {
        Path directory = cluster.dataDirectory(node).resolve("snapshots");
        return Files.exists(directory) ? DirectoryTrees.listFiles(directory) : List.of();
    }
}
