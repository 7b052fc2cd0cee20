package dev.portolan.simulator.network;

import dev.portolan.model.cluster.ClusterName;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The TCP proxy that publishes one listener on the simulated network. Uses one virtual thread to
 * accept, and four for each connection.
 */
final class ListenerProxy {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerProxy.class);
    private static final int MAX_CONNECTIONS = 2048;
    private static final int BACKLOG = 256;

    private final SimulatedNetwork network;
    private final ClusterName cluster;
    private final InetSocketAddress backend;
    private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
    private final Socket portReservation = new Socket(); // holds the port while down
    private InetSocketAddress address; // has the actual port after open()
    private @Nullable ActiveListener listener; // guarded by this; null while refusing
    private boolean closed; // guarded by this

    private record ActiveListener(ServerSocket socket, Thread acceptor) {}

    ListenerProxy(
            SimulatedNetwork network,
            ClusterName cluster,
            InetSocketAddress listen,
            InetSocketAddress backend) {
        this.network = network;
        this.cluster = cluster;
        this.address = listen;
        this.backend = backend;
    }

    synchronized InetSocketAddress address() {
        return address;
    }

    synchronized void open() throws IOException {
        try {
            portReservation.setReuseAddress(true);
            portReservation.bind(address);
            address = (InetSocketAddress) portReservation.getLocalSocketAddress();
            listen();
        } catch (IOException e) {
            portReservation.close();
            throw e;
        }
    }

    private void listen() throws IOException {
        var socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(address, BACKLOG);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        Thread acceptor =
                Thread.ofVirtual()
                        .name("proxy " + cluster + " " + address)
                        .start(() -> accept(socket));
        listener = new ActiveListener(socket, acceptor);
    }

    /** Applies the current faults to the listening socket and the open connections. */
    synchronized void applyFaults() {
        if (closed) {
            return;
        }
        if (network.refuses(cluster)) {
            stopListening();
        } else if (listener == null) {
            try {
                listen();
            } catch (IOException e) {
                LOG.error("event=proxy-reopen-failed cluster={} address={}", cluster, address, e);
            }
        }
        connections.forEach(ProxiedConnection::applyFaults);
    }

    synchronized void close() {
        closed = true;
        stopListening();
        close(portReservation);
        connections.forEach(ProxiedConnection::reset);
    }

    /**
     * Closes the listener and joins the acceptor, because a thread blocked in accept keeps the port
     * bound.
     */
    private void stopListening() {
        if (listener != null) {
            close(listener.socket());
            try {
                listener.acceptor().join();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            listener = null;
        }
    }

    private void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.warn("event=proxy-close-failed cluster={} address={}", cluster, address, e);
        }
    }

    private void accept(ServerSocket socket) {
        while (!socket.isClosed()) {
            try {
                Socket client = socket.accept();
                if (connections.size() >= MAX_CONNECTIONS) {
                    LOG.warn(
                            "event=proxy-full cluster={} address={} limit={}",
                            cluster,
                            address,
                            MAX_CONNECTIONS);
                    ProxiedConnection.reset(client);
                } else {
                    serve(client);
                }
            } catch (IOException e) {
                if (!socket.isClosed()) {
                    LOG.warn(
                            "event=proxy-accept-failed cluster={} address={}", cluster, address, e);
                }
            }
        }
    }

    private void serve(Socket client) {
        ClusterName source = network.clusterOf(client.getInetAddress());
        var connection =
                new ProxiedConnection(
                        network, source, cluster, client, backend, connections::remove);
        connections.add(connection);
        connection.start();
    }
}
