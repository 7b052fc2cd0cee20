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
 * A source of random node, disk and network faults, leadership transfers and membership changes for a simulated cluster.
 */
final class Faults {
    private static final long SECOND = 1_000_000_000;

    private final SimulatedCluster cluster;
    private final Operator operator;
    private final RandomGenerator random;
    private final List<Runnable> kinds = new ArrayList<>();
    private final long pause;
    private boolean isOver;

    /**
 * Enables a random subset of the faults for each seed, because some faults mask the bugs that others expose.
 */
    Faults(SimulatedCluster cluster, Operator operator) {
        this.cluster = cluster;
        this.operator = operator;
        this.random = cluster.random();
        this.pause = SECOND / 4 + random.nextLong(3 * SECOND);
        for (Runnable kind :
                List.<Runnable>of(
                        this::crash,
                        this::crashAll,
                        this::pause,
                        this::loseDisk,
                        this::cutOff,
                        this::cutOneWay,
                        this::split,
                        this::worsen,
                        this::slowDisks,
                        this::handOver,
                        this::changeMembers)) {
            if (random.nextBoolean()) {
                kinds.add(kind);
            }
        }
    }

    void begin() {
        if (!isOver && !kinds.isEmpty()) {
            kinds.get(random.nextInt(kinds.size())).run();
            if (random.nextInt(3) == 0) {
                heal();
            }
            cluster.time().in(random.nextLong(pause), this::begin);
        }
    }

    void end() {
        isOver = true;
        heal();
        for (SimulatedNode node : cluster.nodes()) {
            node.pause(0);
            startAgain(node);
        }
    }

    private void crash() {
        crash(someNode());
    }

    private void crashAll() {
        cluster.nodes().forEach(this::crash);
    }

    private void crash(SimulatedNode node) {
        if (node.isUp()) {
            node.crash();
            cluster.time().in(random.nextLong(5 * SECOND), () -> startAgain(node));
        }
    }

    private void startAgain(SimulatedNode node) {
        if (!node.isUp()) {
            node.start();
        }
    }

    private void pause() {
        someNode().pause(random.nextLong(4 * SECOND));
    }

    private void loseDisk() {
        SimulatedNode node = someNode();
        if (cluster.losses().canLose(node)) {
            node.loseDisk(
                    random.nextBoolean() && isKnownToFounders(node)
                            ? node.founding()
                            : Members.NONE);
        }
    }

    /**
 * Returns true if another initial member still has its disk. If none did, they would bootstrap a new cluster.
 */
    private boolean isKnownToFounders(SimulatedNode node) {
        return node.founding().all().stream()
                .anyMatch(member ->
                        !member.id().equals(node.id()) && !cluster.node(member.id()).hasLostDisk());
    }

    private void cutOff() {
        NodeName one = someNode().id();
        boolean isHeard = random.nextInt(3) == 0;
        boolean hears = !isHeard && random.nextBoolean();
        for (SimulatedNode other : cluster.nodes()) {
            if (!isHeard) {
                cluster.network().cut(one, other.id());
            }
            if (!hears) {
                cluster.network().cut(other.id(), one);
            }
        }
    }

    private void cutOneWay() {
        cluster.network().cut(someNode().id(), someNode().id());
    }

    private void split() {
        Map<Boolean, List<NodeName>> halves =
                cluster.nodes().stream()
                        .map(SimulatedNode::id)
                        .collect(Collectors.partitioningBy(node -> random.nextBoolean()));
        halves.get(true).forEach(node -> cluster.network().cutOff(node, halves.get(false)));
    }

    private void heal() {
        cluster.network().heal();
        cluster.network().become(Network.Quality.GOOD);
        cluster.slowDisksDown(2_000_000);
    }

    private void worsen() {
        cluster.network()
                .become(
                        new Network.Quality(
                                1 + random.nextLong(SECOND / 4),
                                random.nextDouble(0.2),
                                random.nextDouble(0.1),
                                random.nextDouble(0.1),
                                random.nextBoolean() ? 0 : random.nextLong(5 * SECOND / 4)));
    }

    private void slowDisks() {
        cluster.slowDisksDown(1 + random.nextLong(SECOND / 2));
    }

    private void handOver() {
        cluster.leader().ifPresent(leader -> leader.handOver(someNode().id()));
    }

    private void changeMembers() {
        Set<NodeName> next = new TreeSet<>();
        int size = 1 + 2 * random.nextInt(3);
        while (next.size() < size) {
            next.add(new NodeName(String.valueOf((char) ('a' + random.nextInt(6)))));
        }
        operator.want(next);
    }

    /**
 * Picks a node with a bias towards the leader, where faults matter most.
 */
    private SimulatedNode someNode() {
        List<SimulatedNode> all = List.copyOf(cluster.nodes());
        SimulatedNode any = all.get(random.nextInt(all.size()));
        return random.nextInt(3) == 0 ? cluster.leader().orElse(any) : any;
    }
}
