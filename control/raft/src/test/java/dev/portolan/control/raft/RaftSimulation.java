package dev.portolan.control.raft;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * One seeded simulation run: injects faults into a Raft cluster under load, then checks that it
 * recovers once they stop.
 */
final class RaftSimulation {
    private static final Duration FAULT_PHASE = Duration.ofSeconds(30);
    private static final Duration ELECTION_DEADLINE = Duration.ofSeconds(10);
    private static final Duration REPAIR_DEADLINE = Duration.ofSeconds(60);
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(5);
    private static final int TRACE_LINES = 100;

    private final SimulatedRaftCluster cluster;
    private final SimulatedRaftAdmin admin;
    private final RaftClientWorkload clients;
    private final RaftFaultInjector faults;

    private RaftSimulation(long seed, RaftDriverBug bug) {
        cluster = new SimulatedRaftCluster(seed, 1 + 2 * (int) Math.floorMod(seed, 3L), bug);
        admin = new SimulatedRaftAdmin(cluster);
        clients = new RaftClientWorkload(cluster);
        faults = new RaftFaultInjector(cluster, admin);
    }

    /**
     * Runs one seed. A failure includes a trace of the last events.
     *
     * @return the event and message types that occurred
     */
    static Set<Class<?>> run(long seed, RaftDriverBug bug) {
        RaftSimulation simulation = new RaftSimulation(seed, bug);
        try {
            simulation.run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed %d: %s%n%s"
                            .formatted(
                                    seed,
                                    e.getMessage(),
                                    String.join("\n", replayWithTrace(seed, bug))),
                    e);
        }
        return simulation.cluster.checker().observedTypes();
    }

    /** Reruns a seed with tracing and returns the last lines. Runs are deterministic. */
    private static Collection<String> replayWithTrace(long seed, RaftDriverBug bug) {
        Deque<String> lines = new ArrayDeque<>();
        RaftSimulation simulation = new RaftSimulation(seed, bug);
        simulation
                .cluster
                .checker()
                .traceTo(line -> {
                    lines.add(line);
                    if (lines.size() > TRACE_LINES) {
                        lines.remove();
                    }
                });
        try {
            simulation.run();
            lines.add("The replay did not fail: the simulation is not deterministic.");
        } catch (AssertionError | RuntimeException e) {
            lines.add(String.valueOf(e.getMessage()));
        }
        return lines;
    }

    private void run() {
        clients.start();
        admin.start();
        faults.start();
        cluster.run(FAULT_PHASE);
        faults.stop();
        assertWithin(ELECTION_DEADLINE, "a leader is elected", () -> cluster.leader().isPresent());
        assertWithin(REPAIR_DEADLINE, "the membership is " + admin.desired(), admin::isConverged);
        assertWithin(
                REPAIR_DEADLINE,
                "removed nodes learn of their removal",
                this::areRemovedNodesNotified);
        clients.stop();
        cluster.run(QUIET_PERIOD);
        assertWritesThroughEveryNode();
    }

    private void assertWritesThroughEveryNode() {
        SimulatedRaftNode leader = cluster.awaitStableLeader();
        long term = leader.term();
        long before = leader.lastIndex();
        cluster.members().forEach(node -> node.leader().orElseThrow().propose(0));
        cluster.run(QUIET_PERIOD);
        if (cluster.awaitStableLeader() != leader
                || leader.term() != term
                || leader.lastIndex() != before + cluster.members().size()) {
            throw new AssertionError(
                    leader.id() + " did not stay leader and commit every write\n" + cluster);
        }
        cluster.checker().observe(new RaftTraceEvent.Converged(leader.appliedIndex()));
    }

    /**
     * Returns true if the removed nodes know of their removal. A node that knows no current voter
     * cannot find out, and is skipped.
     */
    private boolean areRemovedNodesNotified() {
        return cluster.nodes().stream()
                .filter(node -> !admin.desired().contains(node.id()))
                .filter(node ->
                        admin.desired().stream().anyMatch(id -> node.membership().isVoter(id)))
                .allMatch(
                        node -> node.exclusionReason().isPresent() || !considersItselfMember(node));
    }

    private static boolean considersItselfMember(SimulatedRaftNode node) {
        return node.membership()
                .find(node.id())
                .filter(member -> member.matchesDisk(node.diskId()))
                .isPresent();
    }

    private void assertWithin(Duration timeout, String description, BooleanSupplier condition) {
        if (!cluster.runUntil(condition, timeout)) {
            throw new AssertionError(
                    "expected within " + timeout + ": " + description + "\n" + cluster);
        }
    }
}
