package dev.portolan.benchmarks.dns;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.Ports;
import dev.portolan.benchmarks.Row;
import dev.portolan.control.MemoryStore;
import dev.portolan.discovery.CatalogBuilder;
import dev.portolan.dns.catalog.CatalogObjects;
import dev.portolan.dns.catalog.KeptCatalog;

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
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * A benchmark of a standalone resolver's startup: the time to its first response, and its throughput two seconds later. The resolver loads its saved catalog and cannot reach a control node.
 */
final class ColdStart {
    private static final double MOST_SECONDS = 0.9;
    private static final double FULL = 0.9;
    private static final Duration UNTIL_FULL = Duration.ofSeconds(2);
    private static final Duration COUNTED = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int ASK_AGAIN_MILLIS = 5;
    private static final Path JAR = Path.of("daemon", "target", "portolan.jar");

    private ColdStart() {}

    static List<Row> measure(Path folder, boolean quick) throws Exception {
        makeArchive();
        writeState(folder.resolve("cold.state"));
        writeKubeconfig(folder.resolve("cold.kubeconfig"));
        double[] seconds = new double[quick ? 3 : 9];
        double[] shares = new double[seconds.length];
        Questions questions = new Questions();
        for (int i = 0; i < seconds.length; i++) {
            int port = Ports.free(1).getFirst();
            Path corefile =
                    Files.writeString(
                            folder.resolve("cold.Corefile"),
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
                    ChildProcess.start("cold", command(folder, corefile), folder)) {
                awaitAnswer(process, port);
                seconds[i] = (System.nanoTime() - start) / 1e9;
                var _ = questions.ask(port, UNTIL_FULL);
                double early = questions.ask(port, COUNTED);
                var _ = questions.ask(port, Duration.ofSeconds(quick ? 5 : 20));
                shares[i] = early / questions.ask(port, COUNTED);
            }
        }
        Arrays.sort(seconds);
        Arrays.sort(shares);
        return List.of(
                Row.of(
                        "cold start of a resolver: from the command to the first answer",
                        seconds[seconds.length / 2],
                        "s",
                        new Row.Goal.AtMost(MOST_SECONDS)),
                Row.of(
                        "its speed 2 s after that, as a share of what it comes to",
                        shares[shares.length / 2],
                        "x",
                        new Row.Goal.AtLeast(FULL)));
    }

    private static List<String> command(Path folder, Path corefile) {
        return List.of(
                "env",
                "PORTOLAN_BUILD=never",
                "./portolan",
                "dns",
                "--corefile=" + corefile,
                "--kubeconfig=" + folder.resolve("cold.kubeconfig"),
                "--state=" + folder.resolve("cold.state"));
    }

    /**
 * Creates the class archive in advance, as a resolver's first start would.
 */
    private static void makeArchive() throws IOException {
        Process making =
                new ProcessBuilder("deploy/class-archive", "--resolver", JAR.toString())
                        .inheritIO()
                        .start();
        if (making.onExit().join().exitValue() != 0) {
            throw new IOException("cannot create the class archive for " + JAR);
        }
    }

    /**
 * Writes a kubeconfig for an unreachable control cluster.
 */
    private static void writeKubeconfig(Path file) throws IOException {
        String authority =
                CertificateAuthority.inMemory("benchmark", InstantSource.system()).certificatePem();
        Files.writeString(
                file,
                """
                current-context: none
                contexts: [{name: none, context: {cluster: none, user: none}}]
                clusters: [{name: none, cluster: {server: "https://127.0.0.1:1", certificate-authority-data: %s}}]
                users: [{name: none, user: {token: none}}]
                """
                        .formatted(
                                Base64.getEncoder()
                                        .encodeToString(
                                                authority.getBytes(StandardCharsets.US_ASCII))));
    }

    private static void writeState(Path file) throws InterruptedException {
        CatalogBuilder builder = new CatalogBuilder();
        try (MemoryStore store = new MemoryStore();
                KeptCatalog kept = KeptCatalog.in(file)) {
            Federation.writeTo(store);
            CatalogObjects.State state = CatalogObjects.in(store).read();
            state.objects().forEach(builder::put);
            kept.keep(builder.build(state.revision()));
        }
    }

    /**
 * Polls from a single socket. A new socket per query could be assigned the server's port and receive its own query.
 */
    private static void awaitAnswer(ChildProcess process, int port)
            throws IOException, InterruptedException {
        byte[] query = Federation.query(1, 0);
        DatagramPacket reply = new DatagramPacket(new byte[1232], 1232);
        long end = System.nanoTime() + PATIENCE.toNanos();
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(ASK_AGAIN_MILLIS);
            socket.connect(InetAddress.getLoopbackAddress(), port);
            while (System.nanoTime() < end) {
                process.check();
                if (isAnswered(socket, query, reply)) {
                    if (reply.getData()[7] == 0) {
                        throw new IllegalStateException("the first answer has no address");
                    }
                    return;
                }
                Thread.sleep(ASK_AGAIN_MILLIS); // Leave the CPU to the starting server.
            }
        }
        throw new IllegalStateException("no answer within " + PATIENCE);
    }

    private static boolean isAnswered(DatagramSocket socket, byte[] query, DatagramPacket reply)
            throws IOException {
        try {
            socket.send(new DatagramPacket(query, query.length));
            socket.receive(reply);
            return true;
        } catch (PortUnreachableException | SocketTimeoutException e) {
            return false; // The server is not listening yet.
        }
    }
}
