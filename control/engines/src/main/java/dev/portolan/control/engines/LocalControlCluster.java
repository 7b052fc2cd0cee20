package dev.portolan.control.engines;

import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A control cluster of one, three or five nodes that runs in one process on loopback ports. Used by
 * tests and benchmarks.
 */
public final class LocalControlCluster implements AutoCloseable {
    private final Path directory;
    private final InstantSource clock;
    private final FatalHandler fatalHandler;
    private final UnaryOperator<ControlOptions> customizeOptions;
    private final List<NodeAddress> peers;
    private final TreeMap<NodeName, ControlNode> running = new TreeMap<>();

    private LocalControlCluster(
            int size,
            Path directory,
            InstantSource clock,
            FatalHandler fatalHandler,
            UnaryOperator<ControlOptions> customizeOptions) {
        this.directory = directory;
        this.clock = clock;
        this.fatalHandler = fatalHandler;
        this.customizeOptions = customizeOptions;
        this.peers = allocatePeerAddresses(size);
    }

    /**
     * Starts all nodes without waiting for an election; see {@link #awaitReady}.
     *
     * @param directory the parent of the nodes' data directories
     * @param customizeOptions adjusts each node's default options
     */
    public static LocalControlCluster start(
            int size,
            Path directory,
            InstantSource clock,
            FatalHandler fatalHandler,
            UnaryOperator<ControlOptions> customizeOptions) {
        LocalControlCluster cluster =
                new LocalControlCluster(size, directory, clock, fatalHandler, customizeOptions);
        try {
            cluster.peers.forEach(peer -> cluster.start(peer.node()));
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns the running nodes, sorted by name. */
    public synchronized List<ControlNode> nodes() {
        return List.copyOf(running.values());
    }

    public Optional<ControlNode> leader() {
        return nodes().stream()
                .filter(node -> node.leadership().leaderTerm().isPresent())
                .findFirst();
    }

    /** Waits until every running node has applied all writes acknowledged so far. */
    public void awaitReady(Duration timeout) {
        nodes().forEach(node -> node.awaitReady(timeout));
    }

    /** Starts or restarts a node from its data directory. */
    public synchronized ControlNode start(NodeName id) {
        ControlNode node =
                ControlNode.start(
                        customizeOptions.apply(
                                ControlOptions.of(
                                        "local", id, peers, directory.resolve(id.value()), clock)),
                        fatalHandler);
        running.put(id, node);
        return node;
    }

    /** Stops a node without notifying its peers, as a crash would. */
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

    private static List<NodeAddress> allocatePeerAddresses(int size) {
        List<NodeAddress> peers = new ArrayList<>();
        for (int port : LocalPorts.findFree(size)) {
            peers.add(
                    new NodeAddress(new NodeName("node-" + (peers.size() + 1)), "127.0.0.1", port));
        }
        return List.copyOf(peers);
    }
}
