package dev.portolan.control.raft;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * One seeded simulation run: injects faults into a Raft cluster under load, then checks that it recovers once they stop.
 */
final class RaftSimulation {
    private static final Duration TROUBLE = Duration.ofSeconds(30);
    private static final Duration LEADERLESS = Duration.ofSeconds(10);
    private static final Duration REPAIR = Duration.ofSeconds(60);
    private static final Duration QUIET = Duration.ofSeconds(5);
    private static final int LINES = 100;

    private final SimulatedCluster cluster;
    private final Operator operator;
    private final Clients clients;
    private final Faults faults;

    private RaftSimulation(long seed, Sabotage sabotage) {
        cluster = new SimulatedCluster(seed, 1 + 2 * (int) Math.floorMod(seed, 3L), sabotage);
        operator = new Operator(cluster);
        clients = new Clients(cluster);
        faults = new Faults(cluster, operator);
    }

    /**
 * Runs one seed. A failure includes a trace of the last events.
 * @return the event and message types that occurred
 */
    static Set<Class<?>> run(long seed, Sabotage sabotage) {
        RaftSimulation simulation = new RaftSimulation(seed, sabotage);
        try {
            simulation.run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed %d: %s%n%s"
                            .formatted(
                                    seed,
                                    e.getMessage(),
                                    String.join("\n", retell(seed, sabotage))),
                    e);
        }
        return simulation.cluster.witness().seen();
    }

    /**
 * Reruns a seed with tracing and returns the last lines. Runs are deterministic.
 */
    private static Collection<String> retell(long seed, Sabotage sabotage) {
        Deque<String> lines = new ArrayDeque<>();
        RaftSimulation simulation = new RaftSimulation(seed, sabotage);
        simulation
                .cluster
                .witness()
                .tell(line -> {
                    lines.add(line);
                    if (lines.size() > LINES) {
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
        clients.begin();
        operator.begin();
        faults.begin();
        cluster.run(TROUBLE);
        faults.end();
        within(LEADERLESS, "a leader is elected", () -> cluster.leader().isPresent());
        within(REPAIR, "the membership is " + operator.wanted(), operator::isDone);
        within(REPAIR, "removed nodes learn of their removal", this::isEverybodyTold);
        clients.end();
        cluster.run(QUIET);
        everybodyWrites();
    }

    private void everybodyWrites() {
        SimulatedNode leader = cluster.settle();
        long term = leader.term();
        long before = leader.last();
        cluster.members().forEach(node -> node.leader().orElseThrow().propose(0));
        cluster.run(QUIET);
        if (cluster.settle() != leader
                || leader.term() != term
                || leader.last() != before + cluster.members().size()) {
            throw new AssertionError(leader.id() + " did not stay leader and commit every write\n" + cluster);
        }
        cluster.witness().see(new Fact.Settled(leader.applied()));
    }

    /**
 * Returns true if the removed nodes know of their removal. A node that knows no current voter cannot find out, and is skipped.
 */
    private boolean isEverybodyTold() {
        return cluster.nodes().stream()
                .filter(node -> !operator.wanted().contains(node.id()))
                .filter(node -> operator.wanted().stream().anyMatch(id -> node.members().votes(id)))
                .allMatch(node -> node.excluded().isPresent() || !believesToBelong(node));
    }

    private static boolean believesToBelong(SimulatedNode node) {
        return node.members()
                .find(node.id())
                .filter(member -> member.isKnownBy(node.disk()))
                .isPresent();
    }

    private void within(Duration time, String what, BooleanSupplier condition) {
        if (!cluster.runUntil(condition, time)) {
            throw new AssertionError("expected within " + time + ": " + what + "\n" + cluster);
        }
    }
}
