package dev.portolan.replication.fake;

import dev.portolan.replication.agent.AgentNetwork;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;

/** An {@link AgentNetwork} in which every agent listens on its own loopback port. */
final class LoopbackAgentNetwork implements AgentNetwork {
    private static final int BACKLOG = 64;

    @Override
    public Socket connect(InetSocketAddress remote, Duration timeout) throws IOException {
        Socket socket = new Socket(remote.getAddress(), remote.getPort());
        socket.setSoTimeout((int) timeout.toMillis());
        return socket;
    }

    @Override
    public ServerSocket listen() throws IOException {
        return new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    }

    @Override
    public int advertisedPort(ServerSocket bound) {
        return bound.getLocalPort();
    }

    @Override
    public ServerSocket listenAsWitness() throws IOException {
        return listen();
    }
}
