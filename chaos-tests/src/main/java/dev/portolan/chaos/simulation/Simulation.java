package dev.portolan.chaos.simulation;

import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementDecider;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Runs a scenario from a seed, lets the system settle, and checks the invariants. A run uses one thread and no real clock or disk, so the same arguments give the same outcome.
 */
public final class Simulation {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /**
 * Longer than every timer in the system: tolerations, retries and heartbeats.
 */
    private static final Duration REST = Duration.ofMinutes(6);

    private final PlacementDecider decider;
    private final Faults faults;
    private final boolean checkingRoom;

    public Simulation(PlacementDecider decider, Faults faults) {
        this(decider, faults, true);
    }

    /**
 * Creates a simulation.
 * @param checkingRoom whether the store checks commits against capacity; tests pass false to show that the invariant checks detect overcommitment
 */
    Simulation(PlacementDecider decider, Faults faults, boolean checkingRoom) {
        this.decider = decider;
        this.faults = faults;
        this.checkingRoom = checkingRoom;
    }

    /**
 * The result of one run.
 * @param decisions the number of committed placement decisions
 * @param violations a message for each violated invariant
 * @param history the trace of all events, in order
 */
    public record Outcome(
            String scenario,
            long seed,
            int decisions,
            List<String> violations,
            List<String> history) {
        public Outcome {
            violations = List.copyOf(violations);
            history = List.copyOf(history);
        }
    }

    public Outcome run(Scenario scenario, long seed) {
        World world = new World(seed);
        scenario.play(world);
        world.disturbance.end();
        world.agenda.pass(REST);
        int before = world.checks.decisions();
        world.agenda.pass(REST);
        if (world.checks.decisions() > before) {
            world.checks.report(
                    "placement does not converge: %d decisions in the quiet period"
                            .formatted(world.checks.decisions() - before));
        }
        new RestChecks(world.store.state(), world.fleet, world.readings, world.checks).check();
        return new Outcome(
                scenario.name(),
                seed,
                world.checks.decisions(),
                world.checks.violations(),
                world.journal.lines());
    }

    /**
 * The components of one run, on which a scenario acts.
 */
    public final class World {
        private final RandomGenerator random;
        private final Agenda agenda = new Agenda(START);
        private final Journal journal = new Journal(agenda);
        private final Readings readings = new Readings();
        private final Checks checks = new Checks(readings);
        private final Disturbance disturbance;
        private final SimulatedStore store;
        private final SimulatedFleet fleet;
        private final Users users;
        private PlacingNode leader;
        private long term = 1;

        private World(long seed) {
            SplittableRandom root = new SplittableRandom(seed);
            random = root.split();
            disturbance = new Disturbance(faults, root.split());
            store =
                    new SimulatedStore(
                            agenda,
                            journal,
                            disturbance,
                            root.split(),
                            checkingRoom,
                            checks::onChange);
            fleet = new SimulatedFleet(agenda, store, readings, checks, root.split());
            users = new Users(store, root.split());
            leader = lead();
            fleet.start();
        }

        RandomGenerator random() {
            return random;
        }

        Agenda agenda() {
            return agenda;
        }

        Journal journal() {
            return journal;
        }

        Disturbance disturbance() {
            return disturbance;
        }

        SimulatedStore store() {
            return store;
        }

        SimulatedFleet fleet() {
            return fleet;
        }

        Users users() {
            return users;
        }

        /**
 * Kills the leader and starts a new one from the stored state.
 */
        void changeLeader() {
            journal.note("the leader of term " + term + " is lost");
            leader.kill();
            term++;
            leader = lead();
        }

        private PlacingNode lead() {
            PlacingNode node =
                    new PlacingNode(
                            agenda,
                            store,
                            disturbance,
                            new SplittableRandom(term),
                            decider,
                            new Term(term));
            node.start();
            return node;
        }
    }
}
