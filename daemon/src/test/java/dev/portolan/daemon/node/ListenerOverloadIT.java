package dev.portolan.daemon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;

import dev.portolan.control.engines.LocalPorts;
import dev.portolan.model.net.Pem;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Floods each TLS port of a daemon that has the Helm chart's heap, without credentials. */
@Timeout(600)
@Tag("long")
class ListenerOverloadIT {
    private static final List<String> LISTENERS = List.of("api", "grpc", "console", "xds");

    @TempDir private Path directory;
    private final Closer closer = Closer.create();
    private final List<Integer> ports = LocalPorts.findFree(5);
    private SSLContext tls;

    @BeforeEach
    void start() throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "@../deploy/jvm/daemon.options",
                                "-Xmx1228m",
                                "-jar",
                                "target/portolan.jar",
                                "daemon",
                                "--set=node.dataDir=" + directory,
                                "--set=control.raft=127.0.0.1:" + ports.getLast()));
        LISTENERS.forEach(
                name -> command.add("--set=" + name + ".listen=127.0.0.1:" + portOf(name)));
        Stream.of("listen", "health", "ready", "metrics")
                .forEach(name -> command.add("--set=dns." + name + "=127.0.0.1:0"));
        var builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("PORTOLAN_"));
        Process daemon =
                builder.redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
        closer.register(() -> daemon.destroyForcibly().onExit().join());
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() ->
                        assertThat(directory.resolve("log")).content().contains("xds-started"));
        tls = Pem.sslContextTrusting("ca.crt", Files.readString(directory.resolve("pki/ca.crt")));
    }

    @AfterEach
    void stop() throws IOException {
        closer.close();
    }

    @ParameterizedTest
    @CsvSource({
        "api, http/1.1, 1100",
        "api, h2, 150",
        "grpc, h2, 1100",
        "console, h2, 1100",
        "xds, h2, 1100"
    })
    void survivesUnfinishedRequests(String listener, String protocol, int connections)
            throws IOException {
        byte[] flood =
                protocol.equals("h2")
                        ? halfOpenStreams(listener.equals("api") ? 1000 : 100)
                        : ("GET / HTTP/1.1\r\n" + "a:b\r\n".repeat(5_300))
                                .getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < connections; i++) {
            try {
                SSLSocket socket = connect(listener, protocol, "127.0.0." + (2 + i % 20));
                socket.getOutputStream().write(flood);
            } catch (IOException e) {
                assertServes(); // The daemon may close a connection of the flood.
            }
        }

        await().during(Duration.ofSeconds(5))
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(this::assertServes);
    }

    /** Each request refers 200 times to one header, and never ends. */
    private static byte[] halfOpenStreams(int count) {
        var frames = new ByteArrayOutputStream();
        frames.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        frames.writeBytes(frame(4, 0, 0, ""));
        for (int stream = 1; stream < 2 * count; stream += 2) {
            frames.writeBytes(
                    frame(
                            1,
                            4,
                            stream,
                            "\203\207\204\1\1a"
                                    + (stream == 1 ? "\100\1a\1b" : "")
                                    + "\276".repeat(200)));
        }
        return frames.toByteArray();
    }

    private static byte[] frame(int type, int flags, int stream, String payload) {
        return ByteBuffer.allocate(9 + payload.length())
                .putInt(payload.length() << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload.getBytes(StandardCharsets.ISO_8859_1))
                .array();
    }

    private void assertServes() {
        try (SSLSocket socket = connect("api", "http/1.1", "127.0.0.1")) {
            socket.getOutputStream()
                    .write(
                            "GET /version HTTP/1.1\r\nHost: x\r\n\r\n"
                                    .getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        } catch (IOException e) {
            assertThat(directory.resolve("log")).content().doesNotContain("OutOfMemoryError");
            throw new AssertionError(e);
        }
    }

    private SSLSocket connect(String listener, String protocol, String source) throws IOException {
        Socket plain =
                closer.register(
                        new Socket(
                                InetAddress.getLoopbackAddress(),
                                portOf(listener),
                                InetAddress.ofLiteral(source),
                                0));
        plain.setSoTimeout(60_000);
        var socket =
                (SSLSocket)
                        tls.getSocketFactory()
                                .createSocket(plain, "localhost", plain.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {protocol});
        socket.setSSLParameters(parameters);
        return socket;
    }

    private int portOf(String listener) {
        return ports.get(LISTENERS.indexOf(listener));
    }
}
