package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTcpClient;
import dev.portolan.dns.fixture.DnsTestCertificates;
import dev.portolan.dns.fixture.DnsTestStore;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xbill.DNS.Message;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/**
 * Tests slowloris clients, which send single bytes and never complete a query. The server must
 * disconnect them and keep serving others.
 */
@Timeout(180)
@Tag("slow")
class SlowClientsIT {
    private static final Duration SEND_INTERVAL = Duration.ofMillis(200);
    private static final int ABOVE_CONNECTION_LIMIT = 4100;

    @TempDir Path directory;

    private final List<Socket> slowClients = new ArrayList<>();
    private SSLContext tls;
    private DnsServer server;

    /** The start of a request. After it, the client repeats the last byte forever. */
    enum PartialRequest {
        /** A length prefix and the start of a DNS header. */
        DNS("dns", "\u00ff\u00ff\0\1\1\0"),
        /** The start of a 16 KB TLS handshake. */
        TLS_HANDSHAKE("tls", "\u0016\3\1@\0\1\0?\u00fc\3\3"),
        HTTP_HEADER("https", "GET /dns-query HTTP/1.1\r\nx: y"),
        HTTP_BODY("https", "POST /dns-query HTTP/1.1\r\nhost: a\r\ncontent-length: 9999\r\n\r\n");

        private final String scheme;
        private final String prefix;

        PartialRequest(String scheme, String prefix) {
            this.scheme = scheme;
            this.prefix = prefix;
        }

        byte[] bytes(int round) {
            return (round == 0 ? prefix : prefix.substring(prefix.length() - 1))
                    .getBytes(ISO_8859_1);
        }
    }

    @BeforeEach
    void start() throws Exception {
        var certificates = new DnsTestCertificates(directory);
        certificates.issue("server", "EC");
        tls = certificates.clientContext();
        server =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        Corefile.parse(
                                """
                                (slow) {
                                    bind 127.0.0.1
                                    timeouts {
                                        read 1s
                                    }
                                    whoami
                                }
                                .:0 {
                                    import slow
                                }
                                tls://.:0 https://.:0 {
                                    import slow
                                    tls %1$s/server.pem %1$s/server.key
                                }
                                """
                                        .formatted(directory)),
                        new DnsTestStore(),
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : slowClients) {
            socket.close();
        }
        server.close();
    }

    @ParameterizedTest
    @EnumSource
    void disconnectsSlowClients(PartialRequest request) throws Exception {
        for (int i = 0; i < 20; i++) {
            slowClients.add(
                    request.scheme.equals("https") ? connectTls() : connect(request.scheme));
        }
        var rounds = new AtomicInteger();
        await().atMost(Duration.ofSeconds(100))
                .pollInterval(SEND_INTERVAL)
                .until(() -> {
                    int round = rounds.getAndIncrement();
                    return slowClients.stream()
                            .noneMatch(socket -> isOpenAfterWrite(socket, request.bytes(round)));
                });
        assertThat(query("dns").getHeader().getID()).isEqualTo(7);
    }

    @Test
    void evictsIdleConnectionAtConnectionLimit() throws Exception {
        for (int i = 0; i < ABOVE_CONNECTION_LIMIT; i++) {
            slowClients.add(connect("dns"));
        }

        assertThat(query("dns").getHeader().getID()).isEqualTo(7);
    }

    /** Writes bytes and returns true if the server has not closed the connection. */
    private static boolean isOpenAfterWrite(Socket socket, byte[] next) {
        try {
            socket.getOutputStream().write(next);
            socket.setSoTimeout(1);
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private Socket connect(String scheme) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port(scheme));
    }

    /**
     * Connects with retries, because on a busy machine the handshake can exceed the server's read
     * timeout.
     */
    private Socket connectTls() throws IOException {
        while (true) {
            var socket =
                    (SSLSocket)
                            tls.getSocketFactory()
                                    .createSocket(
                                            connect("https"), "localhost", port("https"), true);
            try {
                socket.startHandshake();
                return socket;
            } catch (SSLException e) {
                socket.close();
            }
        }
    }

    private int port(String scheme) {
        return server.addresses().get(scheme + "://127.0.0.1:0").getPort();
    }

    private Message query(String scheme) throws IOException {
        try (var client = DnsTcpClient.connect(port(scheme))) {
            return client.exchange(DnsTcpClient.query(7, "www.example.org."));
        }
    }
}
