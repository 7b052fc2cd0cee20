package dev.portolan.members.agent;

/**
 * A hook through which the simulator pauses an agent while its simulated member cluster is frozen.
 */
@FunctionalInterface
public interface AgentPauseGate {
    /** A gate that never pauses the agent. */
    AgentPauseGate OPEN = () -> {};

    /** Blocks while the agent is paused. */
    void awaitRunning() throws InterruptedException;
}
