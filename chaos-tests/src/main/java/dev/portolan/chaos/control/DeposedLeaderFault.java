package dev.portolan.chaos.control;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A fault that provokes stale reads. The leader is paused or partitioned, its successor overwrites
 * a key, and the key is then read from the old leader, which may not know that it was deposed. The
 * old leader may reject the read or return the new value; the old value is an anomaly.
 */
final class DeposedLeaderFault {
    private static final int READS = 8;
    private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final String KEY = "unwatched";

    private final ChaosCluster cluster;
    private final List<String> events;

    DeposedLeaderFault(ChaosCluster cluster, List<String> events) {
        this.cluster = cluster;
        this.events = events;
    }

    List<String> inject(FaultKind kind) throws IOException, InterruptedException {
        int oldLeader = cluster.awaitLeader(cluster.nodes(), ELECTION_TIMEOUT);
        List<Integer> others = cluster.nodesExcept(oldLeader);
        callWithRetry(oldLeader, "create " + KEY + " old");
        callWithRetry(oldLeader, "read " + KEY);
        boolean paused = kind == FaultKind.DEPOSED_BY_PAUSE;
        if (paused) {
            cluster.process(oldLeader).pause();
        } else {
            for (int other : cluster.partnersOf(oldLeader)) {
                cluster.network().block(oldLeader, other);
                cluster.network().block(other, oldLeader);
            }
        }
        int newLeader = cluster.awaitLeader(others, ELECTION_TIMEOUT);
        events.add("node " + oldLeader + " is deposed by node " + newLeader);
        callWithRetry(newLeader, "put " + KEY + " new");
        if (paused) {
            cluster.process(oldLeader).resume();
        }
        int refused = 0;
        int fresh = 0;
        List<String> stale = new ArrayList<>();
        for (int i = 0; i < READS; i++) {
            switch (readValue(oldLeader)) {
                case "old" -> stale.add("stale read " + i + " at node " + oldLeader);
                case "new" -> fresh++;
                default -> refused++;
            }
        }
        events.add("%d reads: %d fresh, %d refused".formatted(READS, fresh, refused));
        return stale;
    }

    /** Returns the key's value on a node, or the error if the read fails. */
    private String readValue(int node) {
        try {
            return cluster.call(node, "read " + KEY, REQUEST_TIMEOUT).getLast();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private void callWithRetry(int node, String request) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < 20; attempt++) {
            String response =
                    cluster.call(node, request, REQUEST_TIMEOUT.multipliedBy(3)).getFirst();
            if (Set.of("written", "found", "exists").contains(response)) {
                return;
            }
            Thread.sleep(100);
        }
        throw new ClusterStuckException("node " + node + " keeps failing the request: " + request);
    }
}
