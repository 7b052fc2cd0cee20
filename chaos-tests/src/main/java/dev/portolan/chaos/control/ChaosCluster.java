package dev.portolan.chaos.control;

import dev.portolan.chaos.control.process.ControlProcess;
import dev.portolan.chaos.disk.Disk;
import dev.portolan.chaos.disk.PreloadLibrary;
import dev.portolan.control.Engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A control cluster of real processes whose disks and network the test controls. Nodes are numbered from 1: three bootstrap the cluster, and a fourth can join. All files are under one directory.
 * 
 * <p>Not thread-safe, except for {@link #anyDoor}.
 */
final class ChaosCluster implements AutoCloseable {
    static final List<Integer> FOUNDERS = List.of(1, 2, 3);

    /**
 * All node numbers, including the spare that can join later.
 */
    static final List<Integer> PLACES = List.of(1, 2, 3, 4);

    private static final Duration ASKING = Duration.ofSeconds(2);
    private static final Duration READING = Duration.ofMinutes(1);

    /**
 * The value of a key on one node, and the revision that wrote it.
 */
    record Stored(long revision, String value) {}

    private final Path folder;
    private final Engine engine;
    private final Map<Integer, NodeProcess> processes = new HashMap<>();
    private final Map<Integer, Disk> disks = new HashMap<>();
    private final Set<Integer> joining = new HashSet<>();
    private final Network network;

    /**
 * The current membership. The list is immutable, because client threads read it.
 */
    private volatile List<Integer> nodes = FOUNDERS;

    /**
 * Prepares the nodes without starting them.
 * @param network closed together with the cluster
 * @param library the fault injection library, or empty for ordinary disks
 */
    ChaosCluster(Path folder, Engine engine, Network network, Optional<PreloadLibrary> library)
            throws IOException {
        this.folder = folder;
        this.engine = engine;
        this.network = network;
        var _ = ControlProcess.authority(folder.resolve("pki"));
        for (int node : PLACES) {
            Map<String, String> environment = Map.of();
            if (library.isPresent()) {
                Disk disk =
                        Disk.create(library.get(), directory(node), folder.resolve("side-" + node));
                disks.put(node, disk);
                environment = disk.environment();
            }
            processes.put(
                    node,
                    new NodeProcess(
                            network.launcher(node),
                            environment,
                            folder.resolve("node-" + node + ".log")));
        }
    }

    Engine engine() {
        return engine;
    }

    /**
 * Returns the current membership as the test tracks it.
 */
    List<Integer> nodes() {
        return nodes;
    }

    void belongs(int node, boolean does) {
        nodes =
                Stream.concat(
                                nodes.stream().filter(one -> one != node),
                                does ? Stream.of(node) : Stream.empty())
                        .sorted()
                        .toList();
    }

    /**
 * Returns the client address of a random node in the current membership. Thread-safe.
 */
    Network.Address anyDoor(RandomGenerator random) {
        List<Integer> now = nodes;
        return door(now.get(random.nextInt(now.size())));
    }

    static String name(int node) {
        return "node-" + node;
    }

    Path directory(int node) {
        return folder.resolve(name(node));
    }

    Network.Address door(int node) {
        return network.door(node);
    }

    NodeProcess process(int node) {
        return of(processes, node);
    }

    Disk disk(int node) {
        return of(disks, node);
    }

    boolean hasDisks() {
        return !disks.isEmpty();
    }

    Network network() {
        return network;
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

    /**
 * Deletes a node's data without changing the membership. The node must not be running.
 */
    void wipe(int node) throws IOException {
        Files.createDirectories(directory(node));
        Folders.clear(directory(node));
    }

    /**
 * Wipes a node and makes its later starts wait to be added to the cluster.
 */
    void prepareToJoin(int node) throws IOException {
        wipe(node);
        joining.add(node);
    }

    /**
 * Returns the revision and checksum of a node's state, or empty if the node does not respond.
 */
    Optional<String> status(int node) {
        return ask(node, "status", READING);
    }

    private Optional<String> ask(int node, String request, Duration patience) {
        try (DoorClient client = new DoorClient(door(node), patience)) {
            return Optional.of(String.join(" ", client.ask(request)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
 * Returns the candidate that claims leadership in the highest term, if any does.
 */
    OptionalInt leader(List<Integer> candidates) {
        int leader = 0;
        long highest = 0;
        for (int node : candidates) {
            long term = ask(node, "term", ASKING).map(Long::parseLong).orElse(0L);
            if (term > highest) {
                leader = node;
                highest = term;
            }
        }
        return highest == 0 ? OptionalInt.empty() : OptionalInt.of(leader);
    }

    /**
 * Waits until one of the candidates claims leadership, and returns it.
 */
    int awaitLeader(List<Integer> candidates, Duration patience) throws InterruptedException {
        long end = System.nanoTime() + patience.toNanos();
        while (System.nanoTime() < end) {
            OptionalInt leader = leader(candidates);
            if (leader.isPresent()) {
                return leader.getAsInt();
            }
            Thread.sleep(50);
        }
        throw new StuckException("none of the nodes " + candidates + " became leader within " + patience);
    }

    /**
 * Waits until a node has applied every acknowledged write.
 */
    void awaitReady(int node, Duration patience) throws IOException, InterruptedException {
        long end = System.nanoTime() + patience.toNanos();
        String last = "no request was sent";
        while (System.nanoTime() < end) {
            if (!process(node).isRunning()) {
                throw new StuckException(
                        "node " + node + " exited unexpectedly: " + process(node).awaitEnd(Duration.ZERO).orElse("it was never started"));
            }
            try (DoorClient client = new DoorClient(door(node), ASKING.multipliedBy(2))) {
                last = client.ask("ready " + ASKING.toMillis()).getFirst();
                if (last.equals("ready")) {
                    return;
                }
            } catch (IOException e) {
                last = e.toString();
            }
            Thread.sleep(50);
        }
        throw new StuckException(
                "node " + node + " is not ready after " + patience + " (" + last + ")");
    }

    /**
 * Returns all values in a node's local state, by key.
 */
    Map<String, Stored> contents(int node) throws IOException {
        Map<String, Stored> found = new HashMap<>();
        try (DoorClient client = new DoorClient(door(node), READING)) {
            for (String line : client.askForLines("dump")) {
                String[] words = line.split(" ");
                found.put(words[0], new Stored(Long.parseLong(words[1]), words[2]));
            }
        }
        return found;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (NodeProcess process : processes.values()) {
            process.close();
        }
        network.close();
    }

    private List<String> arguments(int node) {
        boolean joins = joining.contains(node);
        List<Integer> known = joins ? PLACES : FOUNDERS;
        boolean isTold = engine == Engine.PORTOLAN;
        return List.of(
                name(node),
                directory(node).toString(),
                word(network.door(node)),
                engine.name(),
                joins ? "join" : "found",
                peers(known, peer -> isTold ? network.own(peer) : reached(node, peer)),
                isTold ? peers(PLACES, peer -> reached(node, peer)) : "");
    }

    private Network.Address reached(int from, int to) {
        return from == to ? network.own(from) : network.peer(from, to);
    }

    private static String peers(List<Integer> nodes, IntFunction<Network.Address> where) {
        return nodes.stream()
                .map(node -> name(node) + "=" + word(where.apply(node)))
                .collect(Collectors.joining(","));
    }

    private static String word(Network.Address address) {
        return address.host() + ":" + address.port();
    }

    private static <V> V of(Map<Integer, V> map, int node) {
        V value = map.get(node);
        if (value == null) {
            throw new IllegalArgumentException("no such process or faulty disk for node " + node);
        }
        return value;
    }
}
