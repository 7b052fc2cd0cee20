package dev.portolan.dns.server;

import static dev.portolan.dns.fixture.DnsTcpClient.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.plugin.HttpLimits;
import dev.portolan.dns.plugin.ListenerOptions;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.xbill.DNS.Message;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tests DNS over HTTP in plaintext, as used behind a proxy that terminates TLS. */
@Timeout(60)
class HttpListenerIT {
    private static final ListenerOptions ONE_CONNECTION =
            ListenerOptions.DEFAULT.withHttps(new HttpLimits(1, 100));

    private final StalledPlugin slow = new StalledPlugin();
    private HttpListener listener;

    @BeforeEach
    void open() throws IOException {
        listener =
                HttpListener.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        ONE_CONNECTION,
                        slow.services.connectionMemory(),
                        ListenerOptions::https,
                        vertx ->
                                new DnsOverHttpsHandler(
                                        new HttpQueryResponder(slow.responder(), new EncoderPool()),
                                        "https://:0",
                                        new SimpleMeterRegistry()));
    }

    @ParameterizedTest
    @EnumSource(HttpClient.Version.class)
    void closeWaitsForQueriesInFlight(HttpClient.Version version) throws Exception {
        try (HttpClient client = client(version)) {
            CompletableFuture<HttpResponse<byte[]>> response =
                    client.sendAsync(post("a.slow."), HttpResponse.BodyHandlers.ofByteArray());
            slow.awaitQueries(1);
            Thread closing =
                    Thread.startVirtualThread(() -> {
                        try {
                            listener.close();
                        } catch (IOException e) {
                            throw new IllegalStateException(e);
                        }
                    });
            assertThat(closing.join(Duration.ofMillis(100))).isFalse();
            slow.release();

            assertThat(new Message(response.get().body()).getHeader().getID()).isEqualTo(1);
            closing.join();
        }
    }

    @Test
    void rejectsExcessConnectionUntilLimitIsRaised() throws Exception {
        try (HttpClient first = client(HttpClient.Version.HTTP_1_1);
                HttpClient second = client(HttpClient.Version.HTTP_1_1)) {
            assertThat(send(first).statusCode()).isEqualTo(200);
            assertThatThrownBy(() -> send(second)).isInstanceOf(IOException.class);

            listener.applyOptions(ListenerOptions.DEFAULT);
            assertThat(send(second).statusCode()).isEqualTo(200);
        } finally {
            listener.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"0", "11", "12", "65535", "65536", "1000000"})
    void rejectsInvalidBodyOfAnyLength(int length) throws Exception {
        try (HttpClient client = client(HttpClient.Version.HTTP_1_1)) {
            byte[] body = new byte[length];
            Arrays.fill(body, (byte) 0xff);
            HttpRequest invalid =
                    HttpRequest.newBuilder(uri())
                            .timeout(Duration.ofSeconds(20))
                            .header("content-type", "text/html")
                            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                            .build();

            HttpResponse<String> refused =
                    client.send(invalid, HttpResponse.BodyHandlers.ofString());

            assertThat(refused.statusCode()).isEqualTo(400);
            assertThat(send(client).statusCode())
                    .as("the connection is still usable")
                    .isEqualTo(200);
        } finally {
            listener.close();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void oneAddressCannotKeepAllConnections() throws Exception {
        listener.applyOptions(ListenerOptions.DEFAULT.withHttps(new HttpLimits(2, 100)));
        try (HttpClient first = client(HttpClient.Version.HTTP_1_1);
                HttpClient second = client(HttpClient.Version.HTTP_1_1);
                HttpClient other =
                        HttpClient.newBuilder()
                                .version(HttpClient.Version.HTTP_1_1)
                                .localAddress(InetAddress.ofLiteral("127.0.0.2"))
                                .build()) {
            for (HttpClient client : List.of(first, second, other)) {
                assertThat(send(client).statusCode()).isEqualTo(200);
            }
        } finally {
            listener.close();
        }
    }

    private static HttpClient client(HttpClient.Version version) {
        return HttpClient.newBuilder().version(version).build();
    }

    private HttpResponse<byte[]> send(HttpClient client) throws Exception {
        return client.send(post("a.quick."), HttpResponse.BodyHandlers.ofByteArray());
    }

    private HttpRequest post(String name) throws IOException {
        return HttpRequest.newBuilder(uri())
                .timeout(Duration.ofSeconds(20))
                .POST(HttpRequest.BodyPublishers.ofByteArray(query(1, name).toWire()))
                .build();
    }

    private URI uri() {
        return URI.create("http://127.0.0.1:" + listener.address().getPort() + "/dns-query");
    }
}
