package dev.portolan.replication.agent;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;

/** The socket factory for transfers and lease requests between volume agents. */
public interface AgentNetwork {
    /**
     * Connects to a peer, with {@code timeout} as the read timeout. The caller closes the socket.
     */
    Socket connect(InetSocketAddress remote, Duration timeout) throws IOException;

    /**
     * Connects from a local address, as {@link #connect(InetSocketAddress, Duration)} describes.
     */
    static Socket connect(InetSocketAddress local, InetSocketAddress remote, Duration timeout)
            throws IOException {
        Socket socket = new Socket();
        try {
            socket.bind(local);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(remote, (int) timeout.toMillis());
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Opens the listener for incoming transfers. The caller closes it. */
    ServerSocket listen() throws IOException;

    /** Opens the listener for lease requests, on another port. The caller closes it. */
    ServerSocket listenAsWitness() throws IOException;

    /** Returns the port at which peers reach {@code bound}. Called once for each listener. */
    int advertisedPort(ServerSocket bound);
}
