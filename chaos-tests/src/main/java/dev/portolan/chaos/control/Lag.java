package dev.portolan.chaos.control;

import dev.portolan.control.Engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A fault that keeps a follower down until its peers have compacted the entries that it needs next, so that it must catch up from a snapshot.
 */
final class Lag {
    /**
 * The write volumes that force compaction. Entries are dropped only once two snapshots cover them and they are older than the tail that the log retains.
 */
    private static final long BEFORE_FIRST = 20L << 20;

    private static final long BEFORE_SECOND = 36L << 20;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /**
 * Atomix checks only every ten seconds whether it can compact its log.
 */
    private static final Duration ATOMIX_COMPACTS = Duration.ofSeconds(8);

    private static final String FIRST = "1.log";

    private final ChaosCluster cluster;
    private final List<String> events;

    Lag(ChaosCluster cluster, List<String> events) {
        this.cluster = cluster;
        this.events = events;
    }

    List<String> strike(int node) throws IOException, InterruptedException {
        cluster.process(node).kill();
        List<Integer> others = cluster.nodes().stream().filter(one -> one != node).toList();
        try (Bulk bulk = new Bulk(() -> cluster.door(cluster.awaitLeader(others, PATIENCE)))) {
            bulk.write(BEFORE_FIRST);
            for (int other : others) {
                compact(other);
            }
            bulk.write(BEFORE_SECOND);
        }
        for (int other : others) {
            awaitShorterLog(other);
        }
        List<String> before = snapshots(node);
        cluster.start(node);
        cluster.awaitReady(node, PATIENCE);
        List<String> after = snapshots(node);
        events.add(
                "node %d: killed, missed %d MiB, had snapshots %s and has %s"
                        .formatted(node, (BEFORE_FIRST + BEFORE_SECOND) >> 20, before, after));
        return after.equals(before)
                ? List.of("node " + node + " has caught up without a snapshot")
                : List.of();
    }

    private void compact(int node) throws IOException {
        try (DoorClient client = new DoorClient(cluster.door(node), PATIENCE)) {
            client.ask("compact");
        }
    }

    /**
 * Requests compaction until the node has deleted its first log segment.
 */
    private void awaitShorterLog(int node) throws IOException, InterruptedException {
        if (cluster.engine() == Engine.ATOMIX) {
            compact(node);
            Thread.sleep(ATOMIX_COMPACTS);
            return;
        }
        Path first = cluster.directory(node).resolve("journal").resolve(FIRST);
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (Files.exists(first)) {
            if (System.nanoTime() > end) {
                throw new StuckException("node " + node + " did not compact its log");
            }
            compact(node);
            Thread.sleep(200);
        }
    }

    /**
 * Returns the node's snapshot file names, each of which identifies the last included entry.
 */
    private List<String> snapshots(int node) throws IOException {
        Path folder = cluster.directory(node).resolve("snapshots");
        return Files.exists(folder) ? Folders.names(folder) : List.of();
    }
}
