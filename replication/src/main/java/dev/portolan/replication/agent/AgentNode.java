package dev.portolan.replication.agent;

import java.util.Optional;

/**
 * The node on which a volume agent runs.
 *
 * @param address the address at which other agents reach it; if empty, they use the member's
 *     gateway
 * @param snapshots empty in a simulated member
 * @param trialVolumes empty in a simulated member
 */
public record AgentNode(
        String name,
        String address,
        PodFence pods,
        Optional<StorageSnapshots> snapshots,
        Optional<TrialVolumes> trialVolumes) {
    /** A simulated member, which has one agent for all its nodes. */
    public static final AgentNode WHOLE_MEMBER =
            new AgentNode("", "", PodFence.COOPERATIVE, Optional.empty(), Optional.empty());
}
