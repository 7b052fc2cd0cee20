package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.replication.pages.StoreBudget;

/**
 * The collaborators and settings that all volume groups of one agent share.
 *
 * @param receiverPort the port at which peers send snapshots
 * @param witnessPort the port at which peers ask for votes
 */
record GroupEnvironment(
        ClusterName self,
        AgentPorts ports,
        MemberWriteGate gate,
        VolumeAgentOptions options,
        StoreBudget budget,
        int receiverPort,
        int witnessPort) {
    String node() {
        return ports.node().name();
    }
}
