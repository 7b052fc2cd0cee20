package dev.portolan.dns;

import static dev.portolan.dns.fixture.DnsTcpClient.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTcpClient;
import dev.portolan.dns.fixture.DnsTestCertificates;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.server.CorefileServer;
import dev.portolan.dns.server.ListenAddress;
import dev.portolan.dns.server.UdpSettings;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import javax.net.ssl.SSLContext;

/** Tests Corefile reloads under continuous query load. */
@Timeout(120)
@Tag("slow")
class ReloadIT {
    private static final int RELOADS = 30;

    @TempDir Path directory;

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<String, Integer> answered = new ConcurrentHashMap<>();
    private CorefileServer server;
    private SSLContext sslContext;
    private volatile boolean done;

    @FunctionalInterface
    private interface Client {
        Message exchange(Message query) throws Exception;
    }

    @BeforeEach
    void start() throws Exception {
        var certificates = new DnsTestCertificates(directory);
        certificates.issue("server", "EC");
        sslContext = certificates.clientContext();
        server =
                CorefileServer.start(
                        corefile(1, ""),
                        BuiltInDnsPlugins.withoutSources(),
                        new PluginServices(registry, () -> Instant.EPOCH, new SplittableRandom(1)),
                        0,
                        "127.0.0.1",
                        UdpSettings.DEFAULT);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void noQueryIsLostOnAnyTransport() throws Exception {
        var udp = new SimpleResolver("127.0.0.1");
        udp.setPort(port("dns"));
        udp.setTimeout(Duration.ofSeconds(10));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                var tcp = DnsTcpClient.connect(port("dns"));
                var tls =
                        new DnsTcpClient(
                                sslContext
                                        .getSocketFactory()
                                        .createSocket("localhost", port("tls")));
                HttpClient http = HttpClient.newBuilder().sslContext(sslContext).build()) {
            List<Future<?>> clients = new ArrayList<>();
            clients.add(threads.submit(() -> queryUntilDone("udp", udp::send)));
            clients.add(threads.submit(() -> queryUntilDone("tcp", tcp::exchange)));
            clients.add(threads.submit(() -> queryUntilDone("tls", tls::exchange)));
            clients.add(threads.submit(() -> queryUntilDone("https", query -> post(http, query))));

            await().atMost(Duration.ofSeconds(30)).until(() -> answered.size() == 4);
            for (int change = 2; change < RELOADS; change++) {
                Map<String, Integer> before = Map.copyOf(answered);
                server.reload(corefile(change, change % 2 == 0 ? "dns://.:0" : ""));
                await().atMost(Duration.ofSeconds(30))
                        .until(() ->
                                before.entrySet().stream()
                                        .allMatch(entry ->
                                                answered.get(entry.getKey()) > entry.getValue()));
            }
            done = true;
            for (Future<?> client : clients) {
                client.get();
            }
        }
    }

    @Test
    void failedReloadKeepsOldCorefile() throws Exception {
        try (var taken = new java.net.ServerSocket(0)) {
            Corefile unbindable =
                    Corefile.parse(
                            "dns://.:0 {\n whoami\n}\ntls://.:%d {\n bind 0.0.0.0\n whoami\n}"
                                    .formatted(taken.getLocalPort()));
            assertThatThrownBy(() -> server.reload(unbindable))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot listen on tls://0.0.0.0:" + taken.getLocalPort());
        }
        try (var tcp = DnsTcpClient.connect(port("dns"))) {
            assertThat(tcp.exchange(query(1, "www.example.org.")).getSection(Section.ANSWER))
                    .singleElement()
                    .satisfies(record -> assertThat(record.getTTL()).isEqualTo(1));
        }
    }

    private Void queryUntilDone(String transport, Client client) throws Exception {
        for (int id = 1; !done; id = id % 60_000 + 1) {
            Message reply = client.exchange(query(id, "www.example.org."));
            assertThat(reply.getHeader().getID()).isEqualTo(id);
            assertThat(reply.getRcode()).as(transport).isEqualTo(Rcode.NOERROR);
            assertThat(reply.getSection(Section.ANSWER)).as(transport).hasSize(1);
            answered.merge(transport, 1, Integer::sum);
        }
        return null;
    }

    private Message post(HttpClient http, Message query) throws Exception {
        HttpResponse<byte[]> response =
                http.send(
                        HttpRequest.newBuilder(
                                        URI.create(
                                                "https://localhost:"
                                                        + port("https")
                                                        + "/dns-query"))
                                .timeout(Duration.ofSeconds(10))
                                .header("content-type", "application/dns-message")
                                .POST(HttpRequest.BodyPublishers.ofByteArray(query.toWire()))
                                .build(),
                        HttpResponse.BodyHandlers.ofByteArray());
        assertThat(response.statusCode()).isEqualTo(200);
        return new Message(response.body());
    }

    private Corefile corefile(int ttl, String extraKeys) {
        return Corefile.parse(
                """
                dns://example.org:0 tls://example.org:0 https://example.org:0 %3$s {
                    tls %1$s/server.pem %1$s/server.key
                    hosts %1$s/none {
                        192.0.2.1 www.example.org
                        ttl %2$d
                    }
                }
                """
                        .formatted(directory, ttl, extraKeys));
    }

    private int port(String scheme) {
        return server.boundAddresses()
                .get(
                        new ListenAddress(
                                ListenAddress.Scheme.valueOf(scheme.toUpperCase(Locale.ROOT)),
                                "127.0.0.1",
                                0))
                .getPort();
    }
}
