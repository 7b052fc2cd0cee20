package dev.portolan.daemon.demo;

import dev.portolan.replication.agent.AgentNetwork;
import dev.portolan.simulator.SimulatedCluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;

/**
 * The sockets of a volume agent in a simulated member, routed through the simulated network. The
 * listener keeps its port when the member restarts, so that peers can reconnect.
 */
final class SimulatedAgentNetwork implements AgentNetwork {
    private static final int RECEIVER_PORT = 7070;
    private static final int BACKLOG = 64;

    private final SimulatedCluster member;
    private final InetAddress address;

    private int listenPort; // guarded by this; 0 until first bound
    private int exposedPort; // guarded by this; 0 until first exposed

    SimulatedAgentNetwork(SimulatedCluster member, InetAddress address) {
        this.member = member;
        this.address = address;
    }

    @Override
    public Socket connect(InetSocketAddress remote, Duration timeout) throws IOException {
        Socket socket = new Socket();
        try {
            socket.bind(new InetSocketAddress(address, 0));
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(remote, (int) timeout.toMillis());
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    public synchronized ServerSocket listen() throws IOException {
        ServerSocket socket = new ServerSocket();
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(address, listenPort), BACKLOG);
        listenPort = socket.getLocalPort();
        return socket;
    }

    @Override
    public synchronized int advertisedPort(ServerSocket bound) {
        if (exposedPort == 0) {
            exposedPort =
                    member.expose(
                                    RECEIVER_PORT,
                                    new InetSocketAddress(address, bound.getLocalPort()))
                            .getPort();
        }
        return exposedPort;
    }
}
