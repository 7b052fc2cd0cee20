package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.lease.WitnessServer;
import dev.portolan.replication.mover.GenerationReceiver;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Function;

/**
 * Replicates and fences volumes on one node of a member cluster. Each VolumeGroup object makes the
 * member either the primary of some volumes, which writes them under a lease and sends snapshots,
 * or a secondary, which receives the snapshots and votes on the primary's lease.
 *
 * <p>The agent keeps running through API and peer failures. After a restart it renews its leases
 * from its persisted state. {@link #close} stops its threads; protected volumes then stay writable
 * for at most one lease duration.
 */
public final class VolumeAgent implements AutoCloseable {
    private final MemberWriteGate gate = new MemberWriteGate();

    /** The actions that stop what has been started, last first. */
    private final Deque<Runnable> stops = new ArrayDeque<>();

    private Function<GroupName, Optional<GenerationStore>> hostedStores = _ -> Optional.empty();

    private VolumeAgent() {}

    /**
     * Starts the agent, and returns once the gate reflects the persisted state.
     *
     * @param dataDirectory a persistent directory for the agent's exclusive use
     * @throws ReplicationException if the directory or a listener cannot be opened
     */
    public static VolumeAgent start(
            ClusterName self, AgentPorts ports, Path dataDirectory, VolumeAgentOptions options) {
        var agent = new VolumeAgent();
        try {
            agent.open(self, ports, dataDirectory, options);
            return agent;
        } catch (IOException | RuntimeException e) {
            agent.close();
            throw new ReplicationException("the volume agent of " + self + " cannot start", e);
        }
    }

    private void open(
            ClusterName self, AgentPorts ports, Path dataDirectory, VolumeAgentOptions options)
            throws IOException {
        AgentNetwork network = ports.network();
        ServerSocket votes = network.listenAsWitness();
        stops.push(WitnessServer.start(votes, options.tls(), ports.member()::find)::close);
        ServerSocket transfers = network.listen();
        var groups =
                new NodeGroups(
                        new GroupEnvironment(
                                self,
                                ports,
                                gate,
                                options,
                                network.advertisedPort(transfers),
                                network.advertisedPort(votes)),
                        dataDirectory);
        stops.push(groups::close);
        hostedStores = groups::hostedStore;
        stops.push(
                GenerationReceiver.start(
                                transfers, groups::admit, options.tls(), options.transferTimeout())
                        ::close);
        groups.recover();
        var loops =
                new AgentLoops(
                        "volume-agent-" + self, ports.pauseBarrier(), options.pollInterval());
        stops.push(loops::close);
        loops.repeat("poll", groups::poll);
    }

    /** Starts to restore the snapshots that drills ask for, until the agent is closed. */
    public void serveDrills(DrillRestorer.Api api, AgentPorts ports, VolumeAgentOptions options) {
        var restorer =
                new DrillRestorer(api, ports.directories(), hostedStores, ports.clock().wall());
        stops.push(restorer::close);
        var loops = new AgentLoops("volume-agent", ports.pauseBarrier(), options.pollInterval());
        stops.push(loops::close);
        loops.every("drills", options.pollInterval(), restorer::poll);
    }

    /** Returns the gate that every write of a simulated pod must pass. */
    public WriteGate gate() {
        return gate;
    }

    @Override
    public void close() {
        while (!stops.isEmpty()) {
            stops.pop().run();
        }
    }
}
