package dev.portolan.members.agent;

import dev.portolan.model.cluster.AgentStatus;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.cluster.MemberCluster;

import java.util.Optional;

/**
 * The target of latency probes in another member cluster: one entry of {@code peers.json}.
 *
 * @param address an IP address
 * @param port an HTTP port; any response to {@code GET /healthz} is a success
 * @param agent true if the target is the member's agent, false if it is its gateway
 */
public record LatencyPeer(ClusterName name, String address, int port, boolean agent) {
    public LatencyPeer {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException(name + ": port must be 1 to 65535, not " + port);
        }
    }

    /** Creates the target for a gateway. */
    public LatencyPeer(ClusterName name, String address, int port) {
        this(name, address, port, false);
    }

    /**
     * Returns the member's gateway, or else its agent. A dead agent in a Ready member is not
     * returned, because failed probes would be mistaken for a network fault.
     */
    public static Optional<LatencyPeer> of(MemberCluster member) {
        ClusterName name = member.name();
        Gateway gateway = member.spec().gateway().orElse(null);
        if (gateway != null) {
            return Optional.of(new LatencyPeer(name, gateway.address(), gateway.port()));
        }
        return member.status()
                .agent()
                .filter(_ -> member.isAgentReady() || !member.isReady())
                .map(AgentStatus::probe)
                .map(probe -> new LatencyPeer(name, probe.address(), probe.port(), true));
    }
}
