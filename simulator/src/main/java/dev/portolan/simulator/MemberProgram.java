package dev.portolan.simulator;

/**
 * A program, such as an agent, that runs inside a simulated member cluster.
 *
 * <p>Implementations bind outgoing connections to the member's address. To be paused with the
 * member, they call {@link SimulatedCluster#awaitRunning}.
 */
public interface MemberProgram {
    /** Starts the program. Called again after each restart of the member. */
    void start(SimulatedCluster member);

    /** Stops the program abruptly, as a power loss would, without notifying its peers. */
    void stop();
}
