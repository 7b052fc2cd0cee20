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

/** A deterministic Raft cluster whose nodes and network run on one thread in virtual time. */
final class SimulatedRaftCluster {
    private static final RaftTiming TIMING =
            new RaftTiming(Duration.ofSeconds(1), Duration.ofMillis(200));
    private static final Duration CONVERGENCE_TIMEOUT = Duration.ofSeconds(10);

    private final RaftDriverBug bug;
    private final RandomGenerator random;
    private final int snapshotIntervalEntries;
    private final VirtualTime time = new VirtualTime();
    private final RaftInvariantChecker checker = new RaftInvariantChecker(time);
    private final Map<NodeName, SimulatedRaftNode> nodes = new TreeMap<>();
    private final SimulatedRaftNetwork network;
    private long lastDiskId;
    private long maxSyncNanos = 2_000_000;

    /** Starts the initial members of a new cluster, named a, b, c and so on. */
    SimulatedRaftCluster(long seed, int size, RaftDriverBug bug) {
        this.bug = bug;
        this.random = new Random(seed);
        this.snapshotIntervalEntries = 10 + random.nextInt(150);
        this.network = new SimulatedRaftNetwork(time, random, new Dispatcher());
        List<NodeName> names =
                Stream.of("a", "b", "c", "d", "e").limit(size).map(NodeName::new).toList();
        RaftMembership initialMembership =
                RaftMembership.initial(names.stream().map(SimulatedRaftCluster::address).toList());
        names.forEach(name -> add(name, initialMembership));
    }

    static SimulatedRaftCluster of(int size) {
        return new SimulatedRaftCluster(1, size, RaftDriverBug.NONE);
    }

    static NodeAddress address(NodeName id) {
        return new NodeAddress(id, "localhost", 7443);
    }

    SimulatedRaftNode add(NodeName id, RaftMembership initialMembership) {
        SimulatedRaftNode node = new SimulatedRaftNode(id, initialMembership, this);
        nodes.put(id, node);
        node.start();
        return node;
    }

    /** Returns the node, or null if there is none with that name. */
    SimulatedRaftNode node(NodeName id) {
        return nodes.get(id);
    }

    Collection<SimulatedRaftNode> nodes() {
        return nodes.values();
    }

    DiskLossBudget diskLossBudget() {
        return new DiskLossBudget(nodes(), this::node);
    }

    /** Returns the established leader with the highest term. */
    Optional<SimulatedRaftNode> leader() {
        return nodes.values().stream()
                .filter(SimulatedRaftNode::isEstablishedLeader)
                .max(Comparator.comparingLong(SimulatedRaftNode::term));
    }

    /** Returns the nodes in the leader's membership. */
    List<SimulatedRaftNode> members() {
        return leader()
                .map(SimulatedRaftNode::membership)
                .orElse(RaftMembership.NONE)
                .all()
                .stream()
                .map(member -> node(member.id()))
                .toList();
    }

    /**
     * Runs until all members follow one leader and have applied its whole log, and returns that
     * leader.
     */
    SimulatedRaftNode awaitStableLeader() {
        if (!runUntil(
                () -> leader().filter(this::isFollowedByAll).isPresent(), CONVERGENCE_TIMEOUT)) {
            throw new AssertionError(
                    "the cluster did not converge within " + CONVERGENCE_TIMEOUT + ":\n" + this);
        }
        return leader().orElseThrow();
    }

    private boolean isFollowedByAll(SimulatedRaftNode leader) {
        return members().stream()
                .allMatch(node ->
                        node.appliedIndex() == leader.lastIndex()
                                && node.leader().filter(leader::equals).isPresent());
    }

    void run(Duration duration) {
        runUntil(() -> false, duration);
    }

    /** Runs until the condition holds. Returns false if the time limit passes first. */
    boolean runUntil(BooleanSupplier condition, Duration limit) {
        return time.runUntil(condition, limit.toNanos());
    }

    // Accessors for the simulation's components

    boolean hasBug(RaftDriverBug kind) {
        return bug == kind;
    }

    RandomGenerator random() {
        return random;
    }

    VirtualTime time() {
        return time;
    }

    RaftInvariantChecker checker() {
        return checker;
    }

    SimulatedRaftNetwork network() {
        return network;
    }

    RaftTiming timing() {
        return TIMING;
    }

    int snapshotIntervalEntries() {
        return snapshotIntervalEntries;
    }

    long newDiskId() {
        return ++lastDiskId;
    }

    /** Returns a random duration for one fsync. */
    long randomSyncNanos() {
        return random.nextLong(maxSyncNanos);
    }

    void setMaxSyncNanos(long limit) {
        maxSyncNanos = limit;
    }

    private final class Dispatcher implements SimulatedRaftNetwork.Receiver {
        @Override
        public void receive(NodeName to, NodeName from, RaftMessage message) {
            if (nodes.containsKey(to)) {
                node(to).receive(from, message);
            }
        }

        @Override
        public void onPartialMessage(NodeName to, NodeName from) {
            if (nodes.containsKey(to)) {
                node(to).onPartialMessage(from);
            }
        }
    }

    @Override
    public String toString() {
        return nodes.values().stream()
                .map(SimulatedRaftNode::toString)
                .collect(Collectors.joining("\n"));
    }
}
