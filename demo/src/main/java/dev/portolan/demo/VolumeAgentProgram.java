package dev.portolan.demo;

import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.replication.agent.AgentClock;
import dev.portolan.replication.agent.AgentNetwork;
import dev.portolan.replication.agent.AgentNode;
import dev.portolan.replication.agent.AgentPorts;
import dev.portolan.replication.agent.VolumeAgent;
import dev.portolan.replication.agent.VolumeAgentOptions;
import dev.portolan.replication.kubernetes.KubernetesVolumeApi;
import dev.portolan.simulator.MemberProgram;
import dev.portolan.simulator.SimulatedCluster;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * An adapter that runs the real volume agent inside a simulated cluster. The agent fences writes to
 * the cluster's volumes and replicates their snapshots.
 */
public final class VolumeAgentProgram implements MemberProgram {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Path dataDirectory;
    private final VolumeAgentOptions options;
    private final InstantSource clock;
    private Optional<AgentNetwork> network = Optional.empty(); // guarded by this
    private Optional<RunningAgent> running = Optional.empty(); // guarded by this

    private record RunningAgent(
            VolumeAgent agent,
            KubernetesVolumeApi memberApi,
            MemberConnection connection,
            MemberClientFactory clients) {}

    /**
     * Creates the program.
     *
     * @param dataDirectory the directory for the agent's fencing tokens and volume snapshots; it
     *     survives a simulated power failure
     */
    public VolumeAgentProgram(Path dataDirectory, VolumeAgentOptions options, InstantSource clock) {
        this.dataDirectory = dataDirectory;
        this.options = options;
        this.clock = clock;
    }

    @Override
    public synchronized void start(SimulatedCluster member) {
        InetAddress address = InetAddress.ofLiteral(member.address());
        var clients = new MemberClientFactory(TIMEOUT);
        var connection =
                new MemberConnection(
                        member.name(),
                        clients.open(member.apiUrl(), MemberAgentProgram.credentials(member)),
                        TIMEOUT);
        var api = new KubernetesVolumeApi(connection, Optional.empty());
        AgentNetwork agentNetwork =
                network.orElseGet(() -> new SimulatedAgentNetwork(member, address));
        network = Optional.of(agentNetwork);
        VolumeAgent agent =
                VolumeAgent.start(
                        member.name(),
                        new AgentPorts(
                                api,
                                (namespace, claim) ->
                                        Optional.of(member.claimDirectory(namespace, claim))
                                                .filter(Files::isDirectory),
                                AgentNode.WHOLE_MEMBER,
                                agentNetwork,
                                new AgentClock(System::nanoTime, clock),
                                member::awaitRunning),
                        dataDirectory,
                        options);
        member.setWriteGate(agent.gate());
        running = Optional.of(new RunningAgent(agent, api, connection, clients));
    }

    @Override
    public synchronized void stop() {
        running.ifPresent(current -> {
            current.agent().close();
            current.memberApi().close();
            current.connection().close();
            current.clients().close();
        });
        running = Optional.empty();
    }
}
