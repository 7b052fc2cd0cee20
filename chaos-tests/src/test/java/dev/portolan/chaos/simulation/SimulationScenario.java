package dev.portolan.chaos.simulation;

/** The script of a simulation: the actions of users and members, to which faults are added. */
public interface SimulationScenario {
    String name();

    /** Runs the script. Afterwards the simulation settles and its final state is checked. */
    void run(PlacementSimulation.World world);
}
