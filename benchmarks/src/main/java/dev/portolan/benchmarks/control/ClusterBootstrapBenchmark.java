package dev.portolan.benchmarks.control;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.control.engines.LocalPorts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A benchmark of the startup of a new control cluster: three full daemons, started through {@code
 * ./portolan} with the JVM's archive of preloaded classes.
 */
final class ClusterBootstrapBenchmark {
    private static final int NODES = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The time for the first two daemons to finish starting before the third is launched. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

    private final Path directory;
    private final List<Integer> raftPorts;
    private final List<Integer> apiPorts;

    private ClusterBootstrapBenchmark(Path directory) throws IOException {
        this.directory = directory;
        List<Integer> ports = LocalPorts.findFree(2 * NODES);
        this.raftPorts = ports.subList(0, NODES);
        this.apiPorts = ports.subList(NODES, 2 * NODES);
    }

    /**
     * Bootstraps a cluster.
     *
     * @param directory an empty directory
     * @return the seconds from launching the last daemon to the first successful write through its
     *     API
     */
    static double measure(Path directory) throws IOException, InterruptedException {
        // Create the certificate authority first, or concurrent daemons would each create their
        // own.
        var _ =
                CertificateAuthority.loadOrCreate(
                        directory.resolve("pki"), "portolan", InstantSource.system());
        return new ClusterBootstrapBenchmark(directory).bootstrap();
    }

    private double bootstrap() throws IOException, InterruptedException {
        // Time only the last daemon. In production each has its own machine, and they do not
        // compete for CPU.
        try (ChildProcess first = start(0);
                ChildProcess second = start(1)) {
            awaitApi(first, apiPorts.get(0));
            awaitApi(second, apiPorts.get(1));
            Thread.sleep(SETTLE_TIME);
            long start = System.nanoTime();
            try (ChildProcess last = start(2)) {
                Path kubeconfig = launcher(2).kubeconfig();
                var _ = last.await(TIMEOUT, "the first write", () -> tryWrite(kubeconfig));
                return (System.nanoTime() - start) / 1e9;
            }
        }
    }

    private ChildProcess start(int node) throws IOException {
        String peerList =
                IntStream.range(0, NODES)
                        .mapToObj(i ->
                                "{name: n%d, address: \"127.0.0.1:%d\"}"
                                        .formatted(i, raftPorts.get(i)))
                        .collect(Collectors.joining(", "));
        return launcher(node).start(raftPorts.get(node), apiPorts.get(node), peerList);
    }

    private DaemonLauncher launcher(int node) {
        return new DaemonLauncher(directory, "n" + node);
    }

    private static void awaitApi(ChildProcess daemon, int port) {
        var _ = daemon.await(TIMEOUT, "an API at port " + port, () -> tryConnect(port));
    }

    private static Optional<Integer> tryConnect(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return Optional.of(port);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Tries to create a ConfigMap with the kubeconfig that the daemon writes once its API is up.
     */
    private static Optional<Integer> tryWrite(Path kubeconfig) {
        if (!Files.exists(kubeconfig)) {
            return Optional.empty();
        }
        try (ControlClient client =
                new ControlClient(
                        UserKubeconfig.parse(
                                kubeconfig.toString(), Files.readString(kubeconfig)))) {
            ControlClient.Answer response =
                    client.send(
                            "POST",
                            "/api/v1/namespaces/default/configmaps",
                            "application/json",
                            """
                            {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"first"}}
                            """);
            return Optional.of(response.status()).filter(status -> response.isSuccess());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
