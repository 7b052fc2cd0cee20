package dev.portolan.benchmarks.control;

import com.google.common.collect.Lists;

import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.control.kv.StatusResponse;
import dev.portolan.control.engines.LocalPorts;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A cluster of {@link KeyValueNodeMain} child processes, with the garbage collector that {@code
 * ./portolan} would choose.
 */
final class PortolanKeyValueCluster implements KeyValueCluster {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final List<String> DAEMON_OPTIONS = List.of("@deploy/jvm/daemon.options");

    private final Path directory;
    private final String maxHeap;
    private final List<Integer> clientPorts;
    private final List<String> peers;

    /** The running nodes, by client port. */
    private final Map<Integer, ChildProcess> processes = new TreeMap<>();

    /** Chooses ports and creates the certificate authority, without starting any node. */
    private PortolanKeyValueCluster(int nodes, String maxHeap, Path directory) {
        this.directory = directory;
        this.maxHeap = maxHeap;
        List<Integer> ports = LocalPorts.findFree(2 * nodes);
        clientPorts = ports.subList(nodes, 2 * nodes);
        peers =
                IntStream.range(0, nodes)
                        .mapToObj(i -> "node-" + i + "=127.0.0.1:" + ports.get(i))
                        .toList();
        var _ = KeyValueNodeMain.openCertificateAuthority(directory.resolve("pki"));
    }

    /**
     * Starts all nodes.
     *
     * @param maxHeap the {@code -Xmx} value of each process
     */
    static PortolanKeyValueCluster start(int nodes, String maxHeap, Path directory)
            throws IOException {
        PortolanKeyValueCluster started = new PortolanKeyValueCluster(nodes, maxHeap, directory);
        started.start();
        return started;
    }

    @Override
    public String name() {
        return "portolan";
    }

    @Override
    public int awaitLeaderPort() {
        return BenchmarkPoller.until(
                TIMEOUT,
                "a Portolan leader",
                () -> {
                    processes.values().forEach(ChildProcess::requireAlive);
                    return processes.keySet().stream()
                            .filter(PortolanKeyValueCluster::isLeader)
                            .findFirst();
                });
    }

    /** Kills all nodes and restarts them from their data directories. */
    void restart() {
        close();
        start();
    }

    /** Kills one node with SIGKILL. */
    void kill(int clientPort) {
        ChildProcess process = processes.remove(clientPort);
        if (process != null) {
            process.close();
        }
    }

    /** Starts one node from its data directory, and waits until it responds. */
    void startNode(int clientPort) {
        start(clientPorts.indexOf(clientPort));
        try (KeyValueClient client = KeyValueClient.connect(clientPort, 1)) {
            var _ =
                    BenchmarkPoller.until(
                            TIMEOUT, "node " + clientPort, () -> client.status(false));
        }
    }

    @Override
    public void close() {
        processes.values().forEach(ChildProcess::close);
        processes.clear();
    }

    private void start() {
        IntStream.range(0, clientPorts.size()).forEach(this::start);
    }

    private void start(int i) {
        List<String> options = new ArrayList<>(DAEMON_OPTIONS);
        options.add("-Xmx" + maxHeap);
        String node = "node-" + i;
        List<String> arguments =
                Lists.newArrayList(
                        clientPorts.get(i).toString(), directory.resolve(node).toString(), node);
        arguments.addAll(peers);
        List<String> command = ChildProcess.javaCommand(options, KeyValueNodeMain.class, arguments);
        processes.put(clientPorts.get(i), ChildProcess.start("portolan-" + i, command, directory));
    }

    private static boolean isLeader(int port) {
        try (KeyValueClient client = KeyValueClient.connect(port, 1)) {
            return client.status(false).map(StatusResponse::getLeading).orElse(false);
        }
    }
}
