package dev.portolan.control;

import dev.portolan.control.disk.FatalHandler;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A control cluster of one, three or five nodes that runs in one process on loopback ports. Used by the demo and by tests.
 */
public final class LocalCluster implements AutoCloseable {
    private final Path directory;
    private final InstantSource clock;
    private final FatalHandler fatal;
    private final UnaryOperator<ControlOptions> settings;
    private final List<NodeAddress> peers;
    private final TreeMap<NodeName, ControlNode> running = new TreeMap<>();

    private LocalCluster(
            int size,
            Path directory,
            InstantSource clock,
            FatalHandler fatal,
            UnaryOperator<ControlOptions> settings) {
        this.directory = directory;
        this.clock = clock;
        this.fatal = fatal;
        this.settings = settings;
        this.peers = freePeers(size);
    }

    /**
 * Starts all nodes without waiting for an election; see {@link #awaitReady}.
 * @param directory the parent of the nodes' data directories
 * @param settings adjusts each node's default options
 */
    public static LocalCluster start(
            int size,
            Path directory,
            InstantSource clock,
            FatalHandler fatal,
            UnaryOperator<ControlOptions> settings) {
        LocalCluster cluster = new LocalCluster(size, directory, clock, fatal, settings);
        try {
            cluster.peers.forEach(peer -> cluster.start(peer.node()));
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /**
 * Returns the running nodes, sorted by name.
 */
    public synchronized List<ControlNode> nodes() {
        return List.copyOf(running.values());
    }

    public Optional<ControlNode> leader() {
        return nodes().stream().filter(node -> node.leadership().leading().isPresent()).findFirst();
    }

    /**
 * Waits until every running node has applied all writes acknowledged so far.
 */
    public void awaitReady(Duration patience) {
        nodes().forEach(node -> node.awaitReady(patience));
    }

    /**
 * Starts or restarts a node from its data directory.
 */
    public synchronized ControlNode start(NodeName id) {
        ControlNode node =
                ControlNode.start(
                        settings.apply(
                                ControlOptions.of(
                                        "local", id, peers, directory.resolve(id.value()), clock)),
                        fatal);
        running.put(id, node);
        return node;
    }

    /**
 * Stops a node without notifying its peers, as a crash would.
 */
    public void stop(NodeName id) {
        ControlNode node = remove(id);
        if (node != null) {
            node.close();
        }
    }

    @Override
    public void close() {
        peers.forEach(peer -> stop(peer.node()));
    }

    private synchronized @Nullable ControlNode remove(NodeName id) {
        return running.remove(id);
    }

    private static List<NodeAddress> freePeers(int size) {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < size; i++) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            List<NodeAddress> peers = new ArrayList<>();
            for (ServerSocket socket : sockets) {
                peers.add(
                        new NodeAddress(
                                new NodeName("node-" + (peers.size() + 1)),
                                "127.0.0.1",
                                socket.getLocalPort()));
            }
            return List.copyOf(peers);
        } catch (IOException e) {
            throw new UncheckedIOException("no free ports on loopback", e);
        } finally {
            sockets.forEach(LocalCluster::free);
        }
    }

    private static void free(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
