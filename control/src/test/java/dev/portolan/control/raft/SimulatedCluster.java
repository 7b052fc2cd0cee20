package dev.portolan.control.raft;

import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.simulation.VirtualTime;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A deterministic Raft cluster whose nodes and network run on one thread in virtual time.
 */
final class SimulatedCluster {
    private static final Timing TIMING = new Timing(Duration.ofSeconds(1), Duration.ofMillis(200));
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Sabotage sabotage;
    private final RandomGenerator random;
    private final int snapshotEvery;
    private final VirtualTime time = new VirtualTime();
    private final Witness witness = new Witness(time);
    private final Map<NodeName, SimulatedNode> nodes = new TreeMap<>();
    private final Network network;
    private long disks;
    private long diskTime = 2_000_000;

    /**
 * Starts the initial members of a new cluster, named a, b, c and so on.
 */
    SimulatedCluster(long seed, int size, Sabotage sabotage) {
        this.sabotage = sabotage;
        this.random = new Random(seed);
        this.snapshotEvery = 10 + random.nextInt(150);
        this.network = new Network(time, random, new Deliveries());
        List<NodeName> names =
                Stream.of("a", "b", "c", "d", "e").limit(size).map(NodeName::new).toList();
        Members founding = Members.founding(names.stream().map(SimulatedCluster::peer).toList());
        names.forEach(name -> add(name, founding));
    }

    static SimulatedCluster of(int size) {
        return new SimulatedCluster(1, size, Sabotage.NONE);
    }

    static NodeAddress peer(NodeName id) {
        return new NodeAddress(id, "localhost", 7443);
    }

    SimulatedNode add(NodeName id, Members founding) {
        SimulatedNode node = new SimulatedNode(id, founding, this);
        nodes.put(id, node);
        node.start();
        return node;
    }

    /**
 * Returns the node, or null if there is none with that name.
 */
    SimulatedNode node(NodeName id) {
        return nodes.get(id);
    }

    Collection<SimulatedNode> nodes() {
        return nodes.values();
    }

    Losses losses() {
        return new Losses(nodes(), this::node);
    }

    /**
 * Returns the established leader with the highest term.
 */
    Optional<SimulatedNode> leader() {
        return nodes.values().stream()
                .filter(SimulatedNode::isLeading)
                .max(Comparator.comparingLong(SimulatedNode::term));
    }

    /**
 * Returns the nodes in the leader's membership.
 */
    List<SimulatedNode> members() {
        return leader().map(SimulatedNode::members).orElse(Members.NONE).all().stream()
                .map(member -> node(member.id()))
                .toList();
    }

    /**
 * Runs until all members follow one leader and have applied its whole log, and returns that leader.
 */
    SimulatedNode settle() {
        if (!runUntil(() -> leader().filter(this::isFollowedByAll).isPresent(), PATIENCE)) {
            throw new AssertionError("the cluster did not converge within " + PATIENCE + ":\n" + this);
        }
        return leader().orElseThrow();
    }

    private boolean isFollowedByAll(SimulatedNode leader) {
        return members().stream()
                .allMatch(node ->
                        node.applied() == leader.last()
                                && node.leader().filter(leader::equals).isPresent());
    }

    void run(Duration time) {
        runUntil(() -> false, time);
    }

    /**
 * Runs until the condition holds. Returns false if the time limit passes first.
 */
    boolean runUntil(BooleanSupplier condition, Duration atMost) {
        return time.runUntil(condition, atMost.toNanos());
    }

    // Accessors for the simulation's components

    boolean has(Sabotage kind) {
        return sabotage == kind;
    }

    RandomGenerator random() {
        return random;
    }

    VirtualTime time() {
        return time;
    }

    Witness witness() {
        return witness;
    }

    Network network() {
        return network;
    }

    Timing timing() {
        return TIMING;
    }

    int snapshotEvery() {
        return snapshotEvery;
    }

    long newDisk() {
        return ++disks;
    }

    /**
 * Returns a random duration for one fsync.
 */
    long diskTime() {
        return random.nextLong(diskTime);
    }

    void slowDisksDown(long atMost) {
        diskTime = atMost;
    }

    private final class Deliveries implements Network.Receiver {
        @Override
        public void receive(NodeName to, NodeName from, Message message) {
            if (nodes.containsKey(to)) {
                node(to).receive(from, message);
            }
        }

        @Override
        public void arriving(NodeName to, NodeName from) {
            if (nodes.containsKey(to)) {
                node(to).arriving(from);
            }
        }
    }

    @Override
    public String toString() {
        return nodes.values().stream()
                .map(SimulatedNode::toString)
                .collect(Collectors.joining("\n"));
    }
}
