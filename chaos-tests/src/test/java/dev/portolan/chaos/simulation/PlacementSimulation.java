package dev.portolan.chaos.simulation;

import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementDecider;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Runs a scenario from a seed, lets the system settle, and checks the invariants. A run uses one
 * thread and no real clock or disk, so the same arguments give the same outcome.
 */
public final class PlacementSimulation {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /** Longer than every timer in the system: tolerations, retries and heartbeats. */
    private static final Duration SETTLE_TIME = Duration.ofMinutes(6);

    private final PlacementDecider decider;
    private final EnabledFaults faults;
    private final boolean checkCapacity;

    public PlacementSimulation(PlacementDecider decider, EnabledFaults faults) {
        this(decider, faults, true);
    }

    /**
     * Creates a simulation.
     *
     * @param checkCapacity whether the store checks commits against capacity; tests pass false to
     *     show that the invariant checks detect overcommitment
     */
    PlacementSimulation(PlacementDecider decider, EnabledFaults faults, boolean checkCapacity) {
        this.decider = decider;
        this.faults = faults;
        this.checkCapacity = checkCapacity;
    }

    /**
     * The result of one run.
     *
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

    public Outcome run(SimulationScenario scenario, long seed) {
        World world = new World(seed);
        scenario.run(world);
        world.faultTrigger.disable();
        world.clock.advance(SETTLE_TIME);
        world.users.approveRemovals();
        world.clock.advance(SETTLE_TIME);
        int decisionsBefore = world.invariants.decisions();
        world.clock.advance(SETTLE_TIME);
        if (world.invariants.decisions() > decisionsBefore) {
            world.invariants.report(
                    "placement does not converge: %d decisions in the quiet period"
                            .formatted(world.invariants.decisions() - decisionsBefore));
        }
        new ConvergenceChecks(world.store.state(), world.fleet, world.objectCache, world.invariants)
                .check();
        return new Outcome(
                scenario.name(),
                seed,
                world.invariants.decisions(),
                world.invariants.violations(),
                world.trace.lines());
    }

    /** The components of one run, on which a scenario acts. */
    public final class World {
        private final RandomGenerator random;
        private final SimulationClock clock = new SimulationClock(START);
        private final SimulationTrace trace = new SimulationTrace(clock);
        private final ParsedObjectCache objectCache = new ParsedObjectCache();
        private final SafetyInvariants invariants = new SafetyInvariants(objectCache);
        private final FaultTrigger faultTrigger;
        private final SimulatedStore store;
        private final FleetModel fleet;
        private final SimulatedUsers users;
        private SimulatedLeader leader;
        private long term = 1;

        private World(long seed) {
            SplittableRandom root = new SplittableRandom(seed);
            random = root.split();
            faultTrigger = new FaultTrigger(faults, root.split());
            store =
                    new SimulatedStore(
                            clock,
                            trace,
                            faultTrigger,
                            root.split(),
                            checkCapacity,
                            invariants::onChange);
            fleet = new FleetModel(clock, store, objectCache, invariants, root.split());
            users = new SimulatedUsers(store, root.split());
            leader = startLeader();
            fleet.start();
        }

        RandomGenerator random() {
            return random;
        }

        SimulationClock clock() {
            return clock;
        }

        SimulationTrace trace() {
            return trace;
        }

        FaultTrigger faultTrigger() {
            return faultTrigger;
        }

        SimulatedStore store() {
            return store;
        }

        FleetModel fleet() {
            return fleet;
        }

        SimulatedUsers users() {
            return users;
        }

        /** Kills the leader and starts a new one from the stored state. */
        void changeLeader() {
            trace.add("the leader of term " + term + " is lost");
            leader.kill();
            term++;
            leader = startLeader();
        }

        private SimulatedLeader startLeader() {
            SimulatedLeader node =
                    new SimulatedLeader(
                            clock,
                            store,
                            faultTrigger,
                            new SplittableRandom(term),
                            decider,
                            new Term(term));
            node.start();
            return node;
        }
    }
}
