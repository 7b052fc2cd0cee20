package dev.portolan.replication.kubernetes;

import dev.portolan.replication.agent.AgentNetwork;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;

/** The sockets of a volume agent in its node's network. */
public record NodeNetwork(int transferPort, int witnessPort) implements AgentNetwork {
    private static final int BACKLOG = 128;

    @Override
    public Socket connect(InetSocketAddress remote, Duration timeout) throws IOException {
        return AgentNetwork.connect(new InetSocketAddress(0), remote, timeout);
    }

    @Override
    public ServerSocket listen() throws IOException {
        return new ServerSocket(transferPort, BACKLOG);
    }

    @Override
    public ServerSocket listenAsWitness() throws IOException {
        return new ServerSocket(witnessPort, BACKLOG);
    }

    @Override
    public int advertisedPort(ServerSocket bound) {
        return bound.getLocalPort();
    }
}
