package dev.portolan.members.agent;

import dev.portolan.model.cluster.AgentStatus;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;

import java.util.List;
import java.util.Optional;

/**
 * The content of an agent's report ConfigMap.
 *
 * @param latency the round-trip times to other members
 * @param unreachable the members that do not respond to probes
 * @param agent the agent's probe address and the result of its DNS check
 */
public record AgentReport(
        List<LatencySample> latency, List<ClusterName> unreachable, Optional<AgentStatus> agent) {
    public static final AgentReport EMPTY = new AgentReport(List.of(), List.of());

    public AgentReport {
        latency = List.copyOf(latency);
        unreachable = List.copyOf(unreachable);
    }

    /** Creates a report of probe results only. */
    public AgentReport(List<LatencySample> latency, List<ClusterName> unreachable) {
        this(latency, unreachable, Optional.empty());
    }
}
