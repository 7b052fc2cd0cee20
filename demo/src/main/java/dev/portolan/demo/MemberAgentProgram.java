package dev.portolan.demo;

import dev.portolan.members.agent.AgentTiming;
import dev.portolan.members.agent.KubernetesAgentApi;
import dev.portolan.members.agent.MemberAgent;
import dev.portolan.members.agent.PeerProbe;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberCredentials;
import dev.portolan.members.summary.SummaryPublisher;
import dev.portolan.simulator.MemberProgram;
import dev.portolan.simulator.SimulatedCluster;

import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * An adapter that runs the real member agent, with its heartbeat and latency probes, inside a
 * simulated cluster.
 */
public final class MemberAgentProgram implements MemberProgram {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final InstantSource clock;
    private Optional<RunningAgent> running = Optional.empty(); // guarded by this

    private record RunningAgent(
            MemberAgent agent,
            Thread summaries,
            MemberConnection connection,
            MemberClientFactory clients) {}

    public MemberAgentProgram(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public synchronized void start(SimulatedCluster member) {
        Optional<InetAddress> sourceAddress = Optional.of(InetAddress.ofLiteral(member.address()));
        var clients = new MemberClientFactory(TIMEOUT);
        var connection =
                new MemberConnection(
                        member.name(), clients.open(member.apiUrl(), credentials(member)), TIMEOUT);
        MemberAgent agent =
                MemberAgent.start(
                        member.name(),
                        new KubernetesAgentApi(connection),
                        new PeerProbe(clients.vertx(), sourceAddress, TIMEOUT),
                        member::awaitRunning,
                        AgentTiming.DEMO,
                        clock);
        running =
                Optional.of(
                        new RunningAgent(
                                agent,
                                Thread.startVirtualThread(() -> publish(member, connection)),
                                connection,
                                clients));
    }

    private static void publish(SimulatedCluster member, MemberConnection connection) {
        try {
            new SummaryPublisher(
                            connection,
                            new KubernetesAgentApi(connection)::writeSummary,
                            AgentTiming.DEMO.heartbeatInterval(),
                            MemberClientFactory.MEMORY_PER_MEMBER_BYTES)
                    .run(member::awaitRunning);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void stop() {
        running.ifPresent(current -> {
            current.summaries().interrupt();
            current.agent().close();
            current.connection().close();
            current.clients().close();
        });
        running = Optional.empty();
    }

    static MemberCredentials credentials(SimulatedCluster member) {
        return new MemberCredentials(
                Optional.of(member.caCertificate()),
                Optional.of(member.adminToken()),
                Optional.empty());
    }
}
