package dev.portolan.demo;

import dev.portolan.replication.agent.AgentNetwork;
import dev.portolan.simulator.SimulatedCluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The sockets of a volume agent in a simulated member, routed through the simulated network. The
 * listeners keep their ports when the member restarts, so that peers can reconnect.
 */
final class SimulatedAgentNetwork implements AgentNetwork {
    private static final int RECEIVER_PORT = 7070;
    private static final int WITNESS_PORT = 7071;
    private static final int BACKLOG = 64;

    private final SimulatedCluster member;
    private final InetAddress address;

    /** The loopback port of each service port that has been bound. Guarded by this. */
    private final Map<Integer, Integer> listenPorts = new HashMap<>();

    /** The port in the simulated network of each loopback port. Guarded by this. */
    private final Map<Integer, Integer> exposedPorts = new HashMap<>();

    SimulatedAgentNetwork(SimulatedCluster member, InetAddress address) {
        this.member = member;
        this.address = address;
    }

    @Override
    public Socket connect(InetSocketAddress remote, Duration timeout) throws IOException {
        return AgentNetwork.connect(new InetSocketAddress(address, 0), remote, timeout);
    }

    @Override
    public ServerSocket listen() throws IOException {
        return bind(RECEIVER_PORT);
    }

    @Override
    public ServerSocket listenAsWitness() throws IOException {
        return bind(WITNESS_PORT);
    }

    private synchronized ServerSocket bind(int servicePort) throws IOException {
        ServerSocket socket = new ServerSocket();
        socket.setReuseAddress(true);
        socket.bind(
                new InetSocketAddress(address, listenPorts.getOrDefault(servicePort, 0)), BACKLOG);
        listenPorts.put(servicePort, socket.getLocalPort());
        exposedPorts.computeIfAbsent(
                socket.getLocalPort(),
                port -> member.expose(servicePort, new InetSocketAddress(address, port)).getPort());
        return socket;
    }

    @Override
    public synchronized int advertisedPort(ServerSocket bound) {
        return Objects.requireNonNull(exposedPorts.get(bound.getLocalPort()));
    }
}
