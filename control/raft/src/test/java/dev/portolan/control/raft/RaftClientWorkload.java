package dev.portolan.control.raft;

import java.util.random.RandomGenerator;

/**
 * Simulated clients that send random reads and writes to every node that considers itself the
 * leader.
 */
final class RaftClientWorkload {
    private static final long MAX_INTERVAL_NANOS = 60_000_000;

    private final SimulatedRaftCluster cluster;
    private final RandomGenerator random;
    private long lastRequestId;
    private boolean stopped;

    RaftClientWorkload(SimulatedRaftCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random();
    }

    void start() {
        if (stopped) {
            return;
        }
        for (SimulatedRaftNode node : cluster.nodes()) {
            if (node.considersItselfLeader()) {
                sendRequests(node);
            }
        }
        cluster.time().scheduleAfter(random.nextLong(MAX_INTERVAL_NANOS), this::start);
    }

    void stop() {
        stopped = true;
    }

    private void sendRequests(SimulatedRaftNode node) {
        if (random.nextInt(3) == 0) {
            node.read(++lastRequestId);
        }
        for (int commands = random.nextInt(4); commands > 0; commands--) {
            node.propose(++lastRequestId);
        }
    }
}
