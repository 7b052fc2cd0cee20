package dev.portolan.benchmarks.control;

import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.control.engines.LocalPorts;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A local etcd cluster with default settings, as the baseline for the store benchmarks. */
final class EtcdBaseline implements KeyValueCluster {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<ChildProcess> processes = new ArrayList<>();
    private final List<Integer> clientPorts;

    private EtcdBaseline(List<Integer> clientPorts) {
        this.clientPorts = clientPorts;
    }

    static EtcdBaseline start(int nodes, Path directory) throws IOException {
        List<Integer> ports = LocalPorts.findFree(2 * nodes);
        EtcdBaseline etcd = new EtcdBaseline(ports.subList(nodes, 2 * nodes));
        String cluster =
                IntStream.range(0, nodes)
                        .mapToObj(i -> "e" + i + "=http://127.0.0.1:" + ports.get(i))
                        .collect(Collectors.joining(","));
        for (int i = 0; i < nodes; i++) {
            String client = "http://127.0.0.1:" + etcd.clientPorts.get(i);
            String peer = "http://127.0.0.1:" + ports.get(i);
            etcd.processes.add(
                    ChildProcess.start(
                            "etcd-" + i,
                            List.of(
                                    BenchmarkTool.ETCD.executable(),
                                    "--name=e" + i,
                                    "--data-dir=" + directory.resolve("etcd-" + i),
                                    "--listen-client-urls=" + client,
                                    "--advertise-client-urls=" + client,
                                    "--listen-peer-urls=" + peer,
                                    "--initial-advertise-peer-urls=" + peer,
                                    "--initial-cluster=" + cluster,
                                    "--log-level=warn"),
                            directory));
        }
        return etcd;
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public int awaitLeaderPort() {
        return BenchmarkPoller.until(
                TIMEOUT,
                "an etcd leader",
                () -> {
                    processes.forEach(ChildProcess::requireAlive);
                    return clientPorts.stream().filter(EtcdBaseline::isLeader).findFirst();
                });
    }

    @Override
    public void close() {
        processes.forEach(ChildProcess::close);
    }

    private static boolean isLeader(int port) {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                            HttpRequest.newBuilder(
                                            URI.create("http://127.0.0.1:" + port + "/metrics"))
                                    .timeout(Duration.ofSeconds(2))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body()
                    .lines()
                    .anyMatch("etcd_server_is_leader 1"::equals);
        } catch (IOException e) {
            return false; // Not listening yet; the caller retries until its timeout.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
