package dev.portolan.replication.agent;

/**
 * The external dependencies of a volume agent.
 *
 * @param member the API of the agent's own member cluster
 * @param pauseBarrier blocks the agent while its simulated machine is paused
 */
public record AgentPorts(
        MemberVolumeApi member,
        ClaimMounts directories,
        AgentNode node,
        AgentNetwork network,
        AgentClock clock,
        PauseBarrier pauseBarrier) {}
