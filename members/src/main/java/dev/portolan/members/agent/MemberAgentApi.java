package dev.portolan.members.agent;

import java.time.Instant;
import java.util.List;

/**
 * The agent's operations on the API server of its own member cluster. Calls block up to a timeout,
 * and throw {@link dev.portolan.model.cluster.MemberException} if the server is unreachable or
 * rejects the request.
 */
public interface MemberAgentApi {
    /** Renews the heartbeat Lease, or creates it. */
    void renewHeartbeat(Instant now);

    /** Returns the peers to probe; empty until the control cluster has published the list. */
    List<LatencyPeer> readPeers();

    /** Replaces the probe results in the report ConfigMap. */
    void writeReport(AgentReport report);
}
