package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.pages.StoreBudget;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * The collaborators and settings that all volume groups of one agent share.
 *
 * @param ages the clock for everything that expires
 * @param receiverPort the port at which peers send snapshots
 * @param witnessPort the port at which peers ask for votes
 */
record GroupEnvironment(
        ClusterName self,
        AgentPorts ports,
        MemberWriteGate gate,
        VolumeAgentOptions options,
        StoreBudget budget,
        RetentionClock ages,
        int receiverPort,
        int witnessPort) {
    String node() {
        return ports.node().name();
    }

    /**
     * Changes a group's stored status if this node is its host. An empty result changes nothing.
     */
    void updateStatusAsHost(
            GroupName group, Function<VolumeGroup, Optional<VolumeGroupStatus>> change) {
        api().updateStatus(
                        group, stored -> isHost(stored) ? change.apply(stored) : Optional.empty());
    }

    boolean isHost(VolumeGroup group) {
        return group.status().host().node().equals(node());
    }

    MemberVolumeApi api() {
        return ports.member();
    }

    Instant now() {
        return ports.clock().wall().instant();
    }

    long nanos() {
        return ports.clock().nanos().getAsLong();
    }
}
