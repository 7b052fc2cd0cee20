package dev.portolan.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.simulator.journal.JournalCheck;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Checks that simulated member clusters show latency, pauses and power loss as real ones do. The
 * journal is a file to which a simulated pod appends checksummed lines, and the write gate is the
 * hook through which volume fencing denies those writes.
 */
@Tag("slow")
class SimulatedFleetIT {
    private static final Namespace SHOP = new Namespace("shop");
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir Path directory;
    private SimulatedFleetFixture fixture;

    @BeforeEach
    void start() throws Exception {
        fixture = new SimulatedFleetFixture(5, directory);
    }

    @AfterEach
    void stop() throws Exception {
        fixture.close();
    }

    @Test
    void probeBetweenMembersTakesTheirRoundTripTime() throws Exception {
        SimulatedCluster frankfurt = fixture.member(0);
        SimulatedCluster virginia = fixture.member(2);
        assertThat(probeMillis(frankfurt, virginia)).isGreaterThanOrEqualTo(88);
        fixture.fleet.network().setRoundTrip(frankfurt.name(), virginia.name(), 120);
        assertThat(probeMillis(frankfurt, virginia)).isGreaterThanOrEqualTo(120);
    }

    @Test
    void pausedMemberStopsRespondingAndTicking() throws Exception {
        SimulatedCluster member = fixture.member(0);
        AtomicInteger ticks = new AtomicInteger();
        member.onTick(ticks::incrementAndGet);
        await().atMost(TIMEOUT).until(() -> ticks.get() > 1);
        member.pause();
        int atPause = ticks.get();
        assertThat(member.isRunning()).isFalse();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(member.address(), member.gateway().port()), 2000);
            socket.getOutputStream().write(request());
            socket.setSoTimeout(400);
            InputStream in = socket.getInputStream();
            assertThatThrownBy(in::read).isInstanceOf(SocketTimeoutException.class);
            assertThat(ticks).hasValue(atPause);
            member.resume();
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            assertThat(in.read()).isEqualTo('H');
        }
        await().atMost(TIMEOUT).until(() -> ticks.get() > atPause);
    }

    @Test
    void objectsVolumesAndJournalSurviveKillAndRestart() throws Exception {
        SimulatedCluster member = fixture.member(1);
        deployJournalingPod(member.store());
        Path journal = member.claimDirectory(SHOP, "data-db-0").resolve("journal.log");
        await().atMost(TIMEOUT).until(() -> lineCount(journal) > 10);
        member.kill();
        JournalCheck before = check(journal);
        assertThatThrownBy(() -> probeMillis(fixture.member(0), member))
                .isInstanceOf(IOException.class);
        member.restart();
        await().atMost(TIMEOUT).until(() -> lineCount(journal) > before.lines().size() + 10);
        JournalCheck after = check(journal);
        assertThat(after.problems()).isEmpty();
        assertThat(after.startsWith(before)).isTrue();
    }

    @Test
    void programRestartsWithItsMemberAtTheSameAddress() throws Exception {
        SimulatedCluster member = fixture.member(3);
        var program = new StartCountServer();
        member.install(program);
        InetSocketAddress first = program.exposedAddress;
        assertThat(readStartCount(first)).isEqualTo('1');
        member.kill();
        assertThatThrownBy(() -> readStartCount(first)).isInstanceOf(IOException.class);
        member.restart();
        assertThat(program.exposedAddress).isEqualTo(first);
        assertThat(readStartCount(first)).isEqualTo('2');
    }

    private static int readStartCount(InetSocketAddress address) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(address, 2000);
            socket.setSoTimeout(5000);
            return socket.getInputStream().read();
        }
    }

    /** A program that sends each client the number of times it has been started. */
    private static final class StartCountServer implements MemberProgram {
        private int starts;
        private ServerSocket listener;
        private InetSocketAddress exposedAddress;

        @Override
        public void start(SimulatedCluster member) {
            try {
                starts++;
                listener = new ServerSocket(0, 5, InetAddress.getByName(member.address()));
                exposedAddress =
                        member.expose(7070, (InetSocketAddress) listener.getLocalSocketAddress());
                ServerSocket serverSocket = listener;
                Thread.ofVirtual().start(() -> serve(serverSocket));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void stop() {
            try {
                listener.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void serve(ServerSocket serverSocket) {
            while (!serverSocket.isClosed()) {
                try (Socket socket = serverSocket.accept()) {
                    socket.getOutputStream().write('0' + starts);
                } catch (IOException e) {
                    if (!serverSocket.isClosed()) {
                        throw new UncheckedIOException(e);
                    }
                }
            }
        }
    }

    @Test
    void nothingIsWrittenThroughAClosedGate() throws Exception {
        SimulatedCluster member = fixture.member(2);
        deployJournalingPod(member.store());
        Path journal = member.claimDirectory(SHOP, "data-db-0").resolve("journal.log");
        await().atMost(TIMEOUT).until(() -> lineCount(journal) > 5);
        member.setWriteGate((namespace, claim, write) -> new WriteGate.Denied("fenced"));
        await().atMost(TIMEOUT).until(() -> member.deniedWrites() > 3);
        Instant closedAt = Instant.now();
        long count = lineCount(journal);
        long denied = member.deniedWrites();
        await().atMost(TIMEOUT).until(() -> member.deniedWrites() > denied + 5);
        assertThat(lineCount(journal)).isEqualTo(count);
        assertThat(check(journal).acceptedAfter(Epoch.NONE, closedAt)).isEmpty();
    }

    private static double probeMillis(SimulatedCluster from, SimulatedCluster to)
            throws IOException {
        double minMillis = Double.MAX_VALUE;
        for (int i = 0; i < 5; i++) {
            try (Socket socket = new Socket()) {
                socket.bind(new InetSocketAddress(InetAddress.getByName(from.address()), 0));
                socket.connect(new InetSocketAddress(to.address(), to.gateway().port()), 2000);
                socket.setSoTimeout(5000);
                long start = System.nanoTime();
                socket.getOutputStream().write(request());
                if (socket.getInputStream().read() != 'H') {
                    throw new IOException("no response from " + to.name());
                }
                minMillis = Math.min(minMillis, (System.nanoTime() - start) / 1e6);
            }
        }
        return minMillis;
    }

    private static byte[] request() {
        return "GET /healthz HTTP/1.1\r\nHost: gateway\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    }

    /** Stores a StatefulSet whose pod writes a journal, bypassing the API server. */
    private static void deployJournalingPod(ResourceStore store) {
        store.write(
                Write.create(
                        ResourceKey.of(ResourceType.NAMESPACES, "shop"),
                        Document.parse(
                                """
                                {"apiVersion":"v1","kind":"Namespace","metadata":{"name":"shop","uid":"u-shop"}}
                                """)));
        store.write(
                Write.create(
                        new ResourceKey(ResourceType.STATEFUL_SETS, SHOP, "db"),
                        Document.parse(
                                """
                                {"apiVersion":"apps/v1","kind":"StatefulSet",
                                 "metadata":{"name":"db","namespace":"shop","uid":"u-db","generation":1},
                                 "spec":{"replicas":1,"serviceName":"db","selector":{"matchLabels":{"app":"db"}},
                                  "template":{"metadata":{"labels":{"app":"db"},
                                    "annotations":{"simulator.portolan.dev/journal":"data",
                                      "simulator.portolan.dev/journal-interval-ms":"20"}},
                                   "spec":{"containers":[{"name":"main","image":"postgres"}]}},
                                  "volumeClaimTemplates":[{"metadata":{"name":"data"},"spec":{
                                   "accessModes":["ReadWriteOnce"],
                                   "resources":{"requests":{"storage":"1Gi"}}}}]}}
                                """)));
    }

    private static long lineCount(Path journal) {
        if (!Files.exists(journal)) {
            return 0;
        }
        try {
            return Files.readAllLines(journal).size();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JournalCheck check(Path journal) throws IOException {
        return JournalCheck.of(Files.readAllLines(journal));
    }
}
