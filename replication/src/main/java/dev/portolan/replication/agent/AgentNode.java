package dev.portolan.replication.agent;

/**
 * The node on which a volume agent runs.
 *
 * @param address the address at which other agents reach it; if empty, they use the member's
 *     gateway
 */
public record AgentNode(String name, String address, PodFence pods) {
    /** A simulated member, which has one agent for all its nodes. */
    public static final AgentNode WHOLE_MEMBER = new AgentNode("", "", PodFence.COOPERATIVE);
}
