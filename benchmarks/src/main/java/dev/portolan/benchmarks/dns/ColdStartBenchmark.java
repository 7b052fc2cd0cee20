package dev.portolan.benchmarks.dns;

import com.google.common.math.Quantiles;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.control.engines.LocalPorts;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.discovery.catalog.CatalogBuilder;
import dev.portolan.dns.catalog.CatalogCacheFile;
import dev.portolan.dns.catalog.CatalogListWatcher;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;

/**
 * A benchmark of the startup of {@code portolan dns}, the standalone resolver: the time to its
 * first response, and its throughput two seconds later. The resolver cannot reach a control node,
 * and answers from its saved catalog of exported services.
 */
final class ColdStartBenchmark {
    private static final double GOAL_SECONDS = 0.9;
    private static final double GOAL_THROUGHPUT_RATIO = 0.9;
    private static final Duration RAMP_UP = Duration.ofSeconds(2);
    private static final Duration SAMPLE_DURATION = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int RETRY_MILLIS = 5;

    private ColdStartBenchmark() {}

    static List<ResultRow> measure(Path directory, boolean quick) throws Exception {
        DaemonLauncher.createClassArchive("--resolver");
        writeState(directory.resolve("cold.state"));
        writeKubeconfig(directory.resolve("cold.kubeconfig"));
        double[] seconds = new double[quick ? 1 : 9];
        double[] throughputRatios = new double[seconds.length];
        UdpLoadGenerator generator = new UdpLoadGenerator();
        for (int i = 0; i < seconds.length; i++) {
            int port = LocalPorts.findFree(1).getFirst();
            Path corefile =
                    Files.writeString(
                            directory.resolve("cold.Corefile"),
                            """
                            clusterset.local:%d {
                                bind 127.0.0.1
                                errors
                                portolan clusterset.local
                            }
                            """
                                    .formatted(port));
            long start = System.nanoTime();
            try (ChildProcess process =
                    ChildProcess.start("cold", command(directory, corefile), directory)) {
                awaitFirstResponse(process, port);
                seconds[i] = (System.nanoTime() - start) / 1e9;
                var _ = generator.run(port, RAMP_UP);
                double early = generator.run(port, SAMPLE_DURATION).perSecond();
                var _ = generator.run(port, Duration.ofSeconds(quick ? 1 : 20));
                throughputRatios[i] = early / generator.run(port, SAMPLE_DURATION).perSecond();
            }
        }
        return List.of(
                ResultRow.atMost(
                        "cold start of a resolver: from the command to the first answer",
                        Quantiles.median().compute(seconds),
                        "s",
                        GOAL_SECONDS),
                ResultRow.atLeast(
                        "throughput 2 s after a cold start, as a share of the steady state",
                        Quantiles.median().compute(throughputRatios),
                        "x",
                        GOAL_THROUGHPUT_RATIO));
    }

    private static List<String> command(Path directory, Path corefile) {
        return DaemonLauncher.command(
                "dns",
                "--corefile=" + corefile,
                "--kubeconfig=" + directory.resolve("cold.kubeconfig"),
                "--state=" + directory.resolve("cold.state"));
    }

    /** Writes a kubeconfig for an unreachable control cluster. */
    private static void writeKubeconfig(Path file) throws IOException {
        String authority =
                CertificateAuthority.inMemory("benchmark", InstantSource.system()).certificatePem();
        String encoded =
                Base64.getEncoder().encodeToString(authority.getBytes(StandardCharsets.US_ASCII));
        Files.writeString(
                file,
                """
                current-context: none
                contexts: [{name: none, context: {cluster: none, user: none}}]
                clusters: [{name: none, cluster: {server: "https://127.0.0.1:1", certificate-authority-data: %s}}]
                users: [{name: none, user: {token: none}}]
                """
                        .formatted(encoded));
    }

    private static void writeState(Path file) throws InterruptedException {
        CatalogBuilder builder = new CatalogBuilder();
        try (InMemoryStore store = new InMemoryStore();
                CatalogCacheFile catalogFile = CatalogCacheFile.open(file)) {
            SyntheticServices.writeTo(store);
            CatalogListWatcher.Listing listing = CatalogListWatcher.forStore(store).list();
            listing.objects().forEach(builder::put);
            catalogFile.scheduleWrite(builder.build(listing.revision()));
        }
    }

    /**
     * Polls from a single socket. A new socket per query could be assigned the server's port and
     * receive its own query.
     */
    private static void awaitFirstResponse(ChildProcess process, int port)
            throws IOException, InterruptedException {
        byte[] query = SyntheticServices.query(1, 0);
        DatagramPacket response = new DatagramPacket(new byte[1232], 1232);
        long end = System.nanoTime() + TIMEOUT.toNanos();
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(RETRY_MILLIS);
            socket.connect(InetAddress.getLoopbackAddress(), port);
            while (System.nanoTime() < end) {
                process.requireAlive();
                if (tryQuery(socket, query, response)) {
                    if (response.getData()[7] == 0) {
                        throw new IllegalStateException("the first answer has no address");
                    }
                    return;
                }
                Thread.sleep(RETRY_MILLIS); // Leave the CPU to the starting server.
            }
        }
        throw new IllegalStateException("no answer within " + TIMEOUT);
    }

    private static boolean tryQuery(DatagramSocket socket, byte[] query, DatagramPacket response)
            throws IOException {
        try {
            socket.send(new DatagramPacket(query, query.length));
            socket.receive(response);
            return true;
        } catch (PortUnreachableException | SocketTimeoutException e) {
            return false; // The server is not listening yet.
        }
    }
}
