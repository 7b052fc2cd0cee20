package dev.portolan.chaos.control;

import dev.portolan.control.Engine;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A fault that wipes a follower's disk and restarts it with its old configuration while the other follower is down. The wiped node must be rejected and must not form a quorum with the leader. The node is then replaced.
 */
final class LostDisk {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final ChaosCluster cluster;
    private final Workload workload;
    private final SplittableRandom random;
    private final List<String> events;

    LostDisk(
            ChaosCluster cluster, Workload workload, SplittableRandom random, List<String> events) {
        this.cluster = cluster;
        this.workload = workload;
        this.random = random;
        this.events = events;
    }

    List<String> strike(int leader, int node) throws IOException, InterruptedException {
        cluster.process(node).kill();
        cluster.wipe(node);
        if (cluster.engine() == Engine.ATOMIX) {
            events.add("node " + node + ": killed and wiped");
            workload.awaitMore(50, PATIENCE);
            return List.of();
        }
        List<String> anomalies = new ArrayList<>();
        int other = 6 - leader - node;
        cluster.process(other).kill();
        long alone = System.nanoTime();
        cluster.start(node);
        cluster.process(node)
                .awaitEnd(PATIENCE)
                .ifPresentOrElse(
                        why ->
                                events.add(
                                        "node %d: killed and wiped, then rejected: %s"
                                                .formatted(node, why)),
                        () -> anomalies.add("node " + node + " keeps running with an empty disk"));
        int counted = workload.acknowledgedSince(alone);
        if (counted > 0) {
            anomalies.add(
                    "%d writes were acknowledged while node %d was the only running node with an intact disk"
                            .formatted(counted, leader));
        }
        cluster.start(other);
        workload.awaitMore(50, PATIENCE);
        new Operator(cluster, random).replace(node);
        events.add("node " + node + " was removed and added again");
        return anomalies;
    }
}
