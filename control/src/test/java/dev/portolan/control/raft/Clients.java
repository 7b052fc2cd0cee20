package dev.portolan.control.raft;

import java.util.random.RandomGenerator;

/**
 * Simulated clients that send random reads and writes to every node that considers itself the leader.
 */
final class Clients {
    private static final long PAUSE = 60_000_000;

    private final SimulatedCluster cluster;
    private final RandomGenerator random;
    private long count;
    private boolean isOver;

    Clients(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random();
    }

    void begin() {
        if (isOver) {
            return;
        }
        for (SimulatedNode node : cluster.nodes()) {
            if (node.believesToLead()) {
                ask(node);
            }
        }
        cluster.time().in(random.nextLong(PAUSE), this::begin);
    }

    void end() {
        isOver = true;
    }

    private void ask(SimulatedNode node) {
        if (random.nextInt(3) == 0) {
            node.read(++count);
        }
        for (int commands = random.nextInt(4); commands > 0; commands--) {
            node.propose(++count);
        }
    }
}
