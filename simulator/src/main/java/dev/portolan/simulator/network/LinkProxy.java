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
 * The TCP proxy that publishes one listener on the simulated network. Uses one virtual thread to accept, and four for each connection.
 */
final class LinkProxy {
    private static final Logger log = LoggerFactory.getLogger(LinkProxy.class);
    private static final int MAX_CONNECTIONS = 2048;
    private static final int BACKLOG = 256;

    private final SimulatedNetwork network;
    private final ClusterName end;
    private final InetSocketAddress backend;
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final Socket reservation = new Socket(); // holds the port while down
    private InetSocketAddress address; // has the actual port after open()
    private @Nullable Listening listening; // guarded by this; null while refusing
    private boolean closed; // guarded by this

    private record Listening(ServerSocket socket, Thread acceptor) {}

    LinkProxy(
            SimulatedNetwork network,
            ClusterName end,
            InetSocketAddress listen,
            InetSocketAddress backend) {
        this.network = network;
        this.end = end;
        this.address = listen;
        this.backend = backend;
    }

    synchronized InetSocketAddress address() {
        return address;
    }

    synchronized void open() throws IOException {
        try {
            reservation.setReuseAddress(true);
            reservation.bind(address);
            address = (InetSocketAddress) reservation.getLocalSocketAddress();
            listen();
        } catch (IOException e) {
            reservation.close();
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
                Thread.ofVirtual().name("proxy " + end + " " + address).start(() -> accept(socket));
        listening = new Listening(socket, acceptor);
    }

    /**
 * Applies the current faults to the listening socket and the open connections.
 */
    synchronized void reconsider() {
        if (closed) {
            return;
        }
        if (network.refuses(end)) {
            stopListening();
        } else if (listening == null) {
            try {
                listen();
            } catch (IOException e) {
                log.error("event=proxy_reopen_failed cluster={} address={}", end, address, e);
            }
        }
        links.forEach(Link::reconsider);
    }

    synchronized void close() {
        closed = true;
        stopListening();
        close(reservation);
        links.forEach(Link::reset);
    }

    /**
 * Closes the listener and joins the acceptor, because a thread blocked in accept keeps the port bound.
 */
    private void stopListening() {
        if (listening != null) {
            close(listening.socket());
            try {
                listening.acceptor().join();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            listening = null;
        }
    }

    private void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            log.warn("event=proxy_close_failed cluster={} address={}", end, address, e);
        }
    }

    private void accept(ServerSocket socket) {
        while (!socket.isClosed()) {
            try {
                Socket client = socket.accept();
                if (links.size() >= MAX_CONNECTIONS) {
                    log.warn(
                            "event=proxy_full cluster={} address={} limit={}", end, address, MAX_CONNECTIONS);
                    Link.reset(client);
                } else {
                    serve(client);
                }
            } catch (IOException e) {
                if (!socket.isClosed()) {
                    log.warn("event=proxy_accept_failed cluster={} address={}", end, address, e);
                }
            }
        }
    }

    private void serve(Socket client) {
        ClusterName source = network.endOf(client.getInetAddress());
        var link = new Link(network, source, end, client, backend, links::remove);
        links.add(link);
        link.start();
    }
}
