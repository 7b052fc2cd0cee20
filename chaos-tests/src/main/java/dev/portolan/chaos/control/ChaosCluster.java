package dev.portolan.chaos.control;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import dev.portolan.chaos.control.process.ControlProcess;
import dev.portolan.chaos.disk.FaultyDisk;
import dev.portolan.chaos.disk.PreloadLibrary;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.control.engines.LogEngine;
import dev.portolan.model.net.HostPort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A control cluster of real processes whose disks and network the test controls. Nodes are numbered
 * from 1: three bootstrap the cluster, and a fourth can join. All files are under one directory.
 *
 * <p>Not thread-safe, except for {@link #randomClientAddress}.
 */
final class ChaosCluster implements AutoCloseable {
    static final List<Integer> INITIAL_NODES = List.of(1, 2, 3);

    /** All node numbers, including the spare that can join later. */
    static final List<Integer> ALL_NODES = List.of(1, 2, 3, 4);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STATE_READ_TIMEOUT = Duration.ofMinutes(1);

    /** The value of a key on one node, and the revision that wrote it. */
    record StoredValue(long revision, String value) {}

    private final Path rootDirectory;
    private final LogEngine engine;
    private final Map<Integer, ChaosNodeProcess> processes = new HashMap<>();
    private final Map<Integer, FaultyDisk> disks = new HashMap<>();
    private final Set<Integer> joining = new HashSet<>();
    private final ChaosNetwork network;
    private final Optional<LocalEtcdCluster> etcd;

    /** The current membership. The list is immutable, because client threads read it. */
    private volatile List<Integer> nodes = INITIAL_NODES;

    /**
     * Prepares the nodes without starting them.
     *
     * @param network closed together with the cluster
     * @param library the fault injection library, or empty for ordinary disks
     * @param etcd the running etcd of {@link LogEngine#ETCD}; closed together with the cluster
     */
    ChaosCluster(
            Path rootDirectory,
            LogEngine engine,
            ChaosNetwork network,
            Optional<PreloadLibrary> library,
            Optional<LocalEtcdCluster> etcd)
            throws IOException {
        this.rootDirectory = rootDirectory;
        this.engine = engine;
        this.network = network;
        this.etcd = etcd;
        var _ = ControlProcess.certificateAuthority(rootDirectory.resolve("pki"));
        for (int node : ALL_NODES) {
            Map<String, String> environment = Map.of();
            if (library.isPresent()) {
                Path stateDirectory = rootDirectory.resolve("side-" + node);
                FaultyDisk disk =
                        FaultyDisk.create(library.get(), dataDirectory(node), stateDirectory);
                disks.put(node, disk);
                environment = disk.environment();
            }
            Path log = rootDirectory.resolve("node-" + node + ".log");
            processes.put(
                    node, new ChaosNodeProcess(network.commandPrefix(node), environment, log));
        }
    }

    LogEngine engine() {
        return engine;
    }

    /** Returns the current membership as the test tracks it. */
    List<Integer> nodes() {
        return nodes;
    }

    List<Integer> nodesExcept(int node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    void setMembership(int node, boolean isMember) {
        Stream<Integer> added = isMember ? Stream.of(node) : Stream.empty();
        nodes = Stream.concat(nodesExcept(node).stream(), added).sorted().toList();
    }

    /** Returns the client address of a random node in the current membership. Thread-safe. */
    HostPort randomClientAddress(RandomGenerator random) {
        return clientAddress(randomNode(random));
    }

    int randomNode(RandomGenerator random) {
        List<Integer> current = nodes;
        return current.get(random.nextInt(current.size()));
    }

    static String name(int node) {
        return "node-" + node;
    }

    Path dataDirectory(int node) {
        return rootDirectory.resolve(name(node));
    }

    HostPort clientAddress(int node) {
        return network.clientAddress(node);
    }

    ChaosNodeProcess process(int node) {
        return Objects.requireNonNull(processes.get(node));
    }

    FaultyDisk disk(int node) {
        return Objects.requireNonNull(disks.get(node));
    }

    boolean hasFaultyDisks() {
        return !disks.isEmpty();
    }

    ChaosNetwork network() {
        return network;
    }

    LocalEtcdCluster etcd() {
        return etcd.orElseThrow();
    }

    /**
     * Returns the network numbers of all that a node talks to: its peers, or else the etcd members.
     */
    List<Integer> partnersOf(int node) {
        return etcd.map(members ->
                        IntStream.range(0, members.size())
                                .mapToObj(member -> ChaosNetwork.FIRST_ETCD_MEMBER + member))
                .orElseGet(() -> nodes.stream().filter(other -> other != node))
                .toList();
    }

    void start(int node) throws IOException {
        process(node).start(arguments(node));
    }

    void startAll() throws IOException {
        for (int node : nodes) {
            if (!process(node).isRunning()) {
                start(node);
            }
        }
    }

    void killAll() throws IOException, InterruptedException {
        for (int node : nodes) {
            process(node).kill();
        }
    }

    /** Deletes a node's data without changing the membership. The node must not be running. */
    void wipe(int node) throws IOException {
        Files.createDirectories(dataDirectory(node));
        MoreFiles.deleteDirectoryContents(
                dataDirectory(node), RecursiveDeleteOption.ALLOW_INSECURE);
    }

    /** Wipes a node and makes its later starts wait to be added to the cluster. */
    void prepareToJoin(int node) throws IOException {
        wipe(node);
        joining.add(node);
    }

    /**
     * Returns the revision and checksum of a node's state, or empty if the node does not respond.
     */
    Optional<String> status(int node) {
        return tryCall(node, "status", STATE_READ_TIMEOUT);
    }

    /** Sends one request on a new connection, and returns the words of the response. */
    List<String> call(int node, String request, Duration timeout) throws IOException {
        try (var client = new LineProtocolClient(clientAddress(node), timeout)) {
            return client.call(request);
        }
    }

    private Optional<String> tryCall(int node, String request, Duration timeout) {
        try {
            return Optional.of(String.join(" ", call(node, request, timeout)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the candidate that claims leadership in the highest term, if any does. */
    OptionalInt leader(List<Integer> candidates) {
        int leader = 0;
        long highestTerm = 0;
        for (int node : candidates) {
            long term = tryCall(node, "term", REQUEST_TIMEOUT).map(Long::parseLong).orElse(0L);
            if (term > highestTerm) {
                leader = node;
                highestTerm = term;
            }
        }
        return highestTerm == 0 ? OptionalInt.empty() : OptionalInt.of(leader);
    }

    /** Waits until one of the candidates claims leadership, and returns it. */
    int awaitLeader(List<Integer> candidates, Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() < deadlineNanos) {
            OptionalInt leader = leader(candidates);
            if (leader.isPresent()) {
                return leader.getAsInt();
            }
            Thread.sleep(50);
        }
        throw new ClusterStuckException(
                "none of the nodes " + candidates + " became leader within " + timeout);
    }

    /** Waits until a node has applied every acknowledged write. */
    void awaitReady(int node, Duration timeout) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        String lastResponse = "no request was sent";
        while (System.nanoTime() < deadlineNanos) {
            if (!process(node).isRunning()) {
                String cause =
                        process(node).awaitExit(Duration.ZERO).orElse("it was never started");
                throw new ClusterStuckException("node " + node + " exited unexpectedly: " + cause);
            }
            try {
                String request = "ready " + REQUEST_TIMEOUT.toMillis();
                lastResponse = call(node, request, REQUEST_TIMEOUT.multipliedBy(2)).getFirst();
                if (lastResponse.equals("ready")) {
                    return;
                }
            } catch (IOException e) {
                lastResponse = e.toString();
            }
            Thread.sleep(50);
        }
        throw new ClusterStuckException(
                "node " + node + " is not ready after " + timeout + " (" + lastResponse + ")");
    }

    void awaitAllReady(Duration timeout) throws IOException, InterruptedException {
        for (int node : nodes) {
            awaitReady(node, timeout);
        }
    }

    /** Returns all values in a node's local state, by key. */
    Map<String, StoredValue> contents(int node) throws IOException {
        Map<String, StoredValue> valuesByKey = new HashMap<>();
        try (LineProtocolClient client =
                new LineProtocolClient(clientAddress(node), STATE_READ_TIMEOUT)) {
            for (String line : client.callForLines("dump")) {
                String[] words = line.split(" ");
                valuesByKey.put(words[0], new StoredValue(Long.parseLong(words[1]), words[2]));
            }
        }
        return valuesByKey;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (ChaosNodeProcess process : processes.values()) {
            process.close();
        }
        network.close();
        etcd.ifPresent(LocalEtcdCluster::close);
    }

    private List<String> arguments(int node) {
        boolean joins = joining.contains(node);
        List<Integer> configuredPeers = joins ? ALL_NODES : INITIAL_NODES;
        boolean supportsRoutes = engine == LogEngine.EMBEDDED;
        IntFunction<HostPort> configuredAddress =
                peer -> supportsRoutes ? network.raftAddress(peer) : dialAddress(node, peer);
        return List.of(
                name(node),
                dataDirectory(node).toString(),
                clientAddress(node).toString(),
                engine.name(),
                joins ? "join" : "found",
                formatPeers(configuredPeers, configuredAddress),
                switch (engine) {
                    case EMBEDDED -> formatPeers(ALL_NODES, peer -> dialAddress(node, peer));
                    case ETCD -> formatPeers(partnersOf(node), member -> dialAddress(node, member));
                    case ATOMIX -> "";
                });
    }

    private HostPort dialAddress(int from, int to) {
        return from == to ? network.raftAddress(from) : network.peerAddress(from, to);
    }

    private static String formatPeers(List<Integer> nodes, IntFunction<HostPort> addressOf) {
        return nodes.stream()
                .map(node -> name(node) + "=" + addressOf.apply(node))
                .collect(Collectors.joining(","));
    }
}
