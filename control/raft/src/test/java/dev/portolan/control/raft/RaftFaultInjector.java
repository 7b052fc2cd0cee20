package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * A source of random node, disk and network faults, leadership transfers and membership changes for
 * a simulated cluster.
 */
final class RaftFaultInjector {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final SimulatedRaftCluster cluster;
    private final SimulatedRaftAdmin simulatedRaftAdmin;
    private final RandomGenerator random;
    private final List<Runnable> enabledFaults = new ArrayList<>();
    private final long maxIntervalNanos;
    private boolean stopped;

    /**
     * Enables a random subset of the faults for each seed, because some faults mask the bugs that
     * others expose.
     */
    RaftFaultInjector(SimulatedRaftCluster cluster, SimulatedRaftAdmin simulatedRaftAdmin) {
        this.cluster = cluster;
        this.simulatedRaftAdmin = simulatedRaftAdmin;
        this.random = cluster.random();
        this.maxIntervalNanos = SECOND_NANOS / 4 + random.nextLong(3 * SECOND_NANOS);
        for (Runnable fault :
                List.<Runnable>of(
                        this::crash,
                        this::crashAll,
                        this::pause,
                        this::loseDisk,
                        this::isolateNode,
                        this::blockOneLink,
                        this::partition,
                        this::degradeNetwork,
                        this::slowDisks,
                        this::transferLeadership,
                        this::changeMembership)) {
            if (random.nextBoolean()) {
                enabledFaults.add(fault);
            }
        }
    }

    void start() {
        if (!stopped && !enabledFaults.isEmpty()) {
            enabledFaults.get(random.nextInt(enabledFaults.size())).run();
            if (random.nextInt(3) == 0) {
                heal();
            }
            cluster.time().scheduleAfter(random.nextLong(maxIntervalNanos), this::start);
        }
    }

    void stop() {
        stopped = true;
        heal();
        for (SimulatedRaftNode node : cluster.nodes()) {
            node.pause(0);
            startIfDown(node);
        }
    }

    private void crash() {
        crash(randomNode());
    }

    private void crashAll() {
        cluster.nodes().forEach(this::crash);
    }

    private void crash(SimulatedRaftNode node) {
        if (node.isUp()) {
            node.crash();
            cluster.time()
                    .scheduleAfter(random.nextLong(5 * SECOND_NANOS), () -> startIfDown(node));
        }
    }

    private void startIfDown(SimulatedRaftNode node) {
        if (!node.isUp()) {
            node.start();
        }
    }

    private void pause() {
        randomNode().pause(random.nextLong(4 * SECOND_NANOS));
    }

    private void loseDisk() {
        SimulatedRaftNode node = randomNode();
        if (cluster.diskLossBudget().canLoseDisk(node)) {
            node.loseDisk(
                    random.nextBoolean() && hasIntactInitialPeer(node)
                            ? node.initialMembership()
                            : RaftMembership.NONE);
        }
    }

    /**
     * Returns true if another initial member still has its disk. If none did, they would bootstrap
     * a new cluster.
     */
    private boolean hasIntactInitialPeer(SimulatedRaftNode node) {
        return node.initialMembership().all().stream()
                .anyMatch(member ->
                        !member.id().equals(node.id()) && !cluster.node(member.id()).hasLostDisk());
    }

    private void isolateNode() {
        NodeName victim = randomNode().id();
        boolean canSend = random.nextInt(3) == 0;
        boolean canReceive = !canSend && random.nextBoolean();
        for (SimulatedRaftNode other : cluster.nodes()) {
            if (!canSend) {
                cluster.network().block(victim, other.id());
            }
            if (!canReceive) {
                cluster.network().block(other.id(), victim);
            }
        }
    }

    private void blockOneLink() {
        cluster.network().block(randomNode().id(), randomNode().id());
    }

    private void partition() {
        Map<Boolean, List<NodeName>> halves =
                cluster.nodes().stream()
                        .map(SimulatedRaftNode::id)
                        .collect(Collectors.partitioningBy(node -> random.nextBoolean()));
        halves.get(true).forEach(node -> cluster.network().isolate(node, halves.get(false)));
    }

    private void heal() {
        cluster.network().heal();
        cluster.network().setQuality(SimulatedRaftNetwork.Quality.GOOD);
        cluster.setMaxSyncNanos(2_000_000);
    }

    private void degradeNetwork() {
        cluster.network()
                .setQuality(
                        new SimulatedRaftNetwork.Quality(
                                1 + random.nextLong(SECOND_NANOS / 4),
                                random.nextDouble(0.2),
                                random.nextDouble(0.1),
                                random.nextDouble(0.1),
                                random.nextBoolean() ? 0 : random.nextLong(5 * SECOND_NANOS / 4)));
    }

    private void slowDisks() {
        cluster.setMaxSyncNanos(1 + random.nextLong(SECOND_NANOS / 2));
    }

    private void transferLeadership() {
        cluster.leader().ifPresent(leader -> leader.transferLeadership(randomNode().id()));
    }

    private void changeMembership() {
        Set<NodeName> next = new TreeSet<>();
        int size = 1 + 2 * random.nextInt(3);
        while (next.size() < size) {
            next.add(new NodeName(String.valueOf((char) ('a' + random.nextInt(6)))));
        }
        simulatedRaftAdmin.setDesired(next);
    }

    /** Picks a node with a bias towards the leader, where faults matter most. */
    private SimulatedRaftNode randomNode() {
        List<SimulatedRaftNode> all = List.copyOf(cluster.nodes());
        SimulatedRaftNode any = all.get(random.nextInt(all.size()));
        return random.nextInt(3) == 0 ? cluster.leader().orElse(any) : any;
    }
}
