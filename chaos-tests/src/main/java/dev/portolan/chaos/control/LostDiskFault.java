package dev.portolan.chaos.control;

import dev.portolan.control.engines.LogEngine;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A fault that wipes a follower's disk and restarts it with its old configuration while the other
 * follower is down. The wiped node has forgotten its votes and log entries, so it must be rejected
 * and must not form a quorum with the leader. The node is then replaced.
 *
 * <p>Assumes the nodes 1, 2 and 3, whose numbers add up to 6. The Atomix engine cannot detect a
 * lost disk, so there the node is only wiped.
 */
final class LostDiskFault {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final ChaosCluster cluster;
    private final ClientWorkload workload;
    private final SplittableRandom random;
    private final List<String> events;

    LostDiskFault(
            ChaosCluster cluster,
            ClientWorkload workload,
            SplittableRandom random,
            List<String> events) {
        this.cluster = cluster;
        this.workload = workload;
        this.random = random;
        this.events = events;
    }

    List<String> inject(int leader, int node) throws IOException, InterruptedException {
        cluster.process(node).kill();
        cluster.wipe(node);
        if (cluster.engine() == LogEngine.ATOMIX) {
            events.add("node " + node + ": killed and wiped");
            workload.awaitMoreWrites(50, TIMEOUT);
            return List.of();
        }
        List<String> anomalies = new ArrayList<>();
        int otherFollower = 6 - leader - node;
        cluster.process(otherFollower).kill();
        long quorumLostNanos = System.nanoTime();
        cluster.start(node);
        Optional<String> cause = cluster.process(node).awaitExit(TIMEOUT);
        if (cause.isPresent()) {
            events.add("node %d: killed and wiped, then rejected: %s".formatted(node, cause.get()));
        } else {
            anomalies.add("node " + node + " keeps running with an empty disk");
        }
        int acknowledgedWithoutQuorum = workload.acknowledgedSince(quorumLostNanos);
        if (acknowledgedWithoutQuorum > 0) {
            anomalies.add(
                    "%d writes were acknowledged while node %d was the only running node with an intact disk"
                            .formatted(acknowledgedWithoutQuorum, leader));
        }
        cluster.start(otherFollower);
        workload.awaitMoreWrites(50, TIMEOUT);
        new MembershipOperator(cluster, random).replace(node);
        events.add("node " + node + " was removed and added again");
        return List.copyOf(anomalies);
    }
}
