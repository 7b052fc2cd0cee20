package dev.portolan.replication.fake;

import dev.portolan.replication.agent.AgentNetwork;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An {@link AgentNetwork} in which every agent listens on its own loopback port. */
public final class LoopbackAgentNetwork implements AgentNetwork {
    private static final int BACKLOG = 64;

    private final List<Socket> sockets = new ArrayList<>(); // guarded by this
    private boolean isolated; // guarded by this

    private volatile Runnable beforeListening = () -> {};

    void beforeListening(Runnable action) {
        beforeListening = action;
    }

    /** Cuts or repairs the agent's outgoing connections. */
    synchronized void setIsolated(boolean value) {
        isolated = value;
        if (isolated) {
            for (Socket socket : sockets) {
                try {
                    socket.close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            sockets.clear();
        }
    }

    @Override
    public synchronized Socket connect(InetSocketAddress remote, Duration timeout)
            throws IOException {
        if (isolated) {
            throw new IOException("the member is isolated");
        }
        Socket socket = new Socket(remote.getAddress(), remote.getPort());
        socket.setSoTimeout((int) timeout.toMillis());
        sockets.add(socket);
        return socket;
    }

    @Override
    public ServerSocket listen() throws IOException {
        beforeListening.run();
        return new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    }

    @Override
    public int advertisedPort(ServerSocket bound) {
        return bound.getLocalPort();
    }

    @Override
    public ServerSocket listenAsWitness() throws IOException {
        return new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    }
}
