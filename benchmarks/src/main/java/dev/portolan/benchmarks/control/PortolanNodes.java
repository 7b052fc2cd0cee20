package dev.portolan.benchmarks.control;

import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.Patience;
import dev.portolan.benchmarks.Ports;
import dev.portolan.benchmarks.control.kv.StatusResponse;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A cluster of {@link NodeProcess} child processes, with the garbage collector that {@code ./portolan} would choose.
 */
final class PortolanNodes implements KeyValueStore {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /**
 * The launcher's default. It selects the serial collector below 2 GB, and G1 otherwise.
 */
    private static final String SMALL = "1g";

    private static final List<String> SMALL_STATE = List.of("-XX:+UseSerialGC");
    private static final List<String> LARGE_STATE =
            List.of("-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20");

    private final Path folder;
    private final String heap;
    private final List<Integer> doors;
    private final List<String> peers;

    /**
 * The running nodes, by client port.
 */
    private final Map<Integer, ChildProcess> processes = new TreeMap<>();

    private PortolanNodes(Path folder, String heap, List<Integer> doors, List<String> peers) {
        this.folder = folder;
        this.heap = heap;
        this.doors = doors;
        this.peers = peers;
    }

    /**
 * Starts all nodes.
 * @param heap the {@code -Xmx} value of each process
 */
    static PortolanNodes start(int nodes, String heap, Path folder) throws IOException {
        PortolanNodes started = of(nodes, heap, folder);
        started.start();
        return started;
    }

    /**
 * Chooses ports and creates the certificate authority, without starting any node.
 */
    static PortolanNodes of(int nodes, String heap, Path folder) throws IOException {
        List<Integer> ports = Ports.free(nodes);
        PortolanNodes prepared =
                new PortolanNodes(
                        folder,
                        heap,
                        Ports.free(nodes),
                        IntStream.range(0, nodes)
                                .mapToObj(i -> "node-" + i + "=127.0.0.1:" + ports.get(i))
                                .toList());
        var _ = NodeProcess.authority(folder.resolve("pki"));
        return prepared;
    }

    @Override
    public String name() {
        return "portolan";
    }

    @Override
    public int leader() {
        return Patience.until(
                PATIENCE,
                "a Portolan leader",
                () -> {
                    processes.values().forEach(ChildProcess::check);
                    return processes.keySet().stream().filter(PortolanNodes::leads).findFirst();
                });
    }

    /**
 * Kills all nodes and restarts them from their data directories.
 */
    void restart() {
        close();
        start();
    }

    List<Integer> doors() {
        return doors;
    }

    /**
 * Kills one node with SIGKILL.
 */
    void kill(int door) {
        ChildProcess process = processes.remove(door);
        if (process != null) {
            process.close();
        }
    }

    /**
 * Starts one node from its data directory, and waits until it responds.
 */
    void revive(int door) {
        start(doors.indexOf(door));
        try (KeyValueClient client = KeyValueClient.connect(door, 1)) {
            var _ = Patience.until(PATIENCE, "node " + door, () -> client.status(false));
        }
    }

    @Override
    public void close() {
        processes.values().forEach(ChildProcess::close);
        processes.clear();
    }

    private void start() {
        IntStream.range(0, doors.size()).forEach(this::start);
    }

    private void start(int i) {
        List<String> options = new ArrayList<>(heap.equals(SMALL) ? SMALL_STATE : LARGE_STATE);
        options.add("-Xmx" + heap);
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                doors.get(i).toString(),
                                folder.resolve("node-" + i).toString(),
                                "node-" + i));
        arguments.addAll(peers);
        List<String> command = ChildProcess.java(options, NodeProcess.class, arguments);
        processes.put(doors.get(i), ChildProcess.start("portolan-" + i, command, folder));
    }

    private static boolean leads(int port) {
        try (KeyValueClient client = KeyValueClient.connect(port, 1)) {
            return client.status(false).map(StatusResponse::getLeading).orElse(false);
        }
    }
}
