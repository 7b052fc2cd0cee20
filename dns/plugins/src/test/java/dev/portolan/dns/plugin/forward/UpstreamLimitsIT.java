package dev.portolan.dns.plugin.forward;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.upstream.UpstreamQuery;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;

/** Tests the time and size limits on upstream responses. */
@Timeout(60)
class UpstreamLimitsIT {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tricklingResponseTimesOut(boolean https) throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var socket = connect(server);
                Socket upstream = server.accept();
                var timer = Executors.newSingleThreadScheduledExecutor()) {
            var bytes =
                    new PrintStream(upstream.getOutputStream(), true, StandardCharsets.US_ASCII);
            var _ = timer.scheduleAtFixedRate(() -> bytes.print('x'), 0, 10, TimeUnit.MILLISECONDS);
            UpstreamConnection connection =
                    https
                            ? new HttpsUpstreamConnection(socket, "x", true)
                            : new TcpUpstreamConnection(socket);
            assertThatThrownBy(() -> sendQuery(connection, Duration.ofMillis(200)))
                    .isInstanceOf(SocketTimeoutException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "x, 9000, line is too long",
        "a: b|, 200, too many headers",
        "content-length: 65536||, 1, 65536 bytes"
    })
    void rejectsOversizedHttpResponse(String part, int times, String message) throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var socket = connect(server);
                Socket upstream = server.accept()) {
            upstream.getOutputStream()
                    .write(
                            ("HTTP/1.1 200 OK|" + part.repeat(times))
                                    .replace("|", "\r\n")
                                    .getBytes(StandardCharsets.US_ASCII));
            assertThatThrownBy(() ->
                            sendQuery(
                                    new HttpsUpstreamConnection(socket, "x", true),
                                    Duration.ofSeconds(30)))
                    .hasMessageContaining(message);
        }
    }

    @Test
    void tricklingTlsRecordTimesOut() throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var socket = connect(server);
                Socket upstream = server.accept();
                var timer = Executors.newSingleThreadScheduledExecutor()) {
            var bytes =
                    new PrintStream(upstream.getOutputStream(), true, StandardCharsets.US_ASCII);
            bytes.write(
                    new byte[] {22, 3, 3, 0x3f, 0}); // the header of a handshake record of 16 kB
            var _ = timer.scheduleAtFixedRate(() -> bytes.print('x'), 0, 10, TimeUnit.MILLISECONDS);
            Socket tls =
                    SSLContext.getDefault().getSocketFactory().createSocket(socket, "x", 853, true);

            assertThatThrownBy(
                            () -> sendQuery(new TcpUpstreamConnection(tls), Duration.ofMillis(500)))
                    .hasStackTraceContaining("SocketTimeoutException");
        }
    }

    private static void sendQuery(UpstreamConnection connection, Duration timeout)
            throws IOException {
        connection.exchange(
                UpstreamQuery.of(Query.of(DomainName.ROOT, RecordType.A), 1), timeout, "test");
    }

    private static Socket connect(ServerSocket server) throws IOException {
        var socket = new DeadlineSocket();
        socket.connect(server.getLocalSocketAddress());
        return socket;
    }
}
