package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.fixture.DnsTestServers;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.model.fixture.LoopbackPorts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Tests the plugins whose behavior is visible only over real sockets. */
@Timeout(60)
class PluginsIT {
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<AutoCloseable> servers = new ArrayList<>();
    private int port;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable server : servers) {
            server.close();
        }
    }

    @Test
    void aclChaosAndNsidWorkWithDig() throws Exception {
        serve(
                """
                acl {
                    block net 127.0.0.9
                    filter type TXT net 127.0.0.1
                    drop net 127.0.0.10
                }
                chaos v1 dns@example.org
                nsid fra-2
                whoami
                """);

        assertThat(dig("-b", "127.0.0.9", "www.example.org"))
                .contains("status: REFUSED")
                .contains("EDE: 15 (Blocked)");
        assertThat(dig("www.example.org", "TXT"))
                .contains("status: NOERROR")
                .contains("EDE: 17 (Filtered)");
        assertThat(dig("-b", "127.0.0.10", "+time=1", "www.example.org")).contains("timed out");
        assertThat(dig("+short", "CH", "TXT", "version.bind")).isEqualTo("\"v1\"\n");
        assertThat(dig("+short", "CH", "TXT", "authors.bind")).isEqualTo("\"dns@example.org\"\n");
        assertThat(dig("+nsid", "www.example.org")).contains("(\"fra-2\")");
        assertThat(dig("www.example.org")).contains("status: NOERROR").doesNotContain("NSID");
    }

    @Test
    void bufsizeOverridesLargerClientPayloadSize() throws Exception {
        serve("bufsize 512\nerratic {\ndrop 0\nlarge\n}");
        var resolver = resolver(false);
        resolver.setIgnoreTruncation(true);
        resolver.setEDNS(0, 4096, 0, List.of());

        Message truncated = resolver.send(query("www.example.org."));
        assertThat(truncated.getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(truncated.numBytes()).isLessThanOrEqualTo(512);
        assertThat(resolver(true).send(query("www.example.org.")).getSection(Section.ANSWER))
                .hasSize(30);
    }

    @Test
    void cancelEndsSlowQueryWithServfail() throws Exception {
        serve("cancel 50ms\nerratic {\ndelay 1 30s\n}");

        assertThat(resolver(false).send(query("www.example.org.")).getRcode())
                .isEqualTo(Rcode.SERVFAIL);
    }

    @Test
    void multisocketAnswersAllClients() throws Exception {
        serve("multisocket 4\nwhoami");

        for (int client = 0; client < 40; client++) {
            assertThat(resolver(false).send(query("www.example.org.")).getRcode())
                    .isEqualTo(Rcode.NOERROR);
        }
    }

    @Test
    void closesConnectionAfterMaxTcpQueries() throws Exception {
        serve("timeouts {\nmaxtcpqueries 2\n}\nwhoami");
        byte[] query = query("www.example.org.").toWire();

        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(10_000);
            var output = new DataOutputStream(socket.getOutputStream());
            var input = new DataInputStream(socket.getInputStream());
            for (int i = 0; i < 2; i++) {
                output.writeShort(query.length);
                output.write(query);
                assertThat(input.readNBytes(input.readUnsignedShort())).isNotEmpty();
            }
            assertThatThrownBy(input::readUnsignedShort).isInstanceOf(EOFException.class);
        }
    }

    @Test
    void disconnectsClientThatDoesNotRead() throws Exception {
        serve("timeouts {\nwrite 1s\n}\nerratic {\ndrop 0\nlarge\n}");
        byte[] query = query("www.example.org.").toWire();

        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var output = new DataOutputStream(socket.getOutputStream());
            assertThatThrownBy(
                            () -> {
                                while (true) {
                                    output.writeShort(query.length);
                                    output.write(query);
                                }
                            })
                    .isInstanceOf(SocketException.class);
        }
    }

    @Test
    void healthRecordsSelfCheckMetrics() throws Exception {
        start(".:0", "health 127.0.0.1:" + LoopbackPorts.allocate() + "\nwhoami");

        await().atMost(Duration.ofSeconds(20))
                .until(() -> registry.get("coredns_health_request_duration").timer().count() > 0);
        assertThat(registry.scrape()).contains("coredns_health_request_failures_total 0");
    }

    @Test
    void countsQueriesThatMatchNoServerBlock() throws Exception {
        start("example.org:0", "prometheus 127.0.0.1:0\nwhoami");

        assertThat(resolver(false).send(query("www.example.net.")).getRcode())
                .isEqualTo(Rcode.REFUSED);
        await().atMost(Duration.ofSeconds(10))
                .untilAsserted(() ->
                        assertThat(registry.scrape())
                                .contains(
                                        "coredns_dns_responses_total{plugin=\"\",rcode=\"REFUSED\","
                                                + "server=\"dns://127.0.0.1:0\",view=\"\","
                                                + "zone=\"dropped\"} 1")
                                .contains("coredns_plugin_enabled{name=\"whoami\""));
    }

    @Test
    void metricsIncludeDigestOfActiveCorefile() throws Exception {
        DnsServer server = start(".:0", "prometheus 127.0.0.1:0\nreload\nwhoami");
        URI metricsUri =
                URI.create("http:/" + server.httpAddresses().get("prometheus") + "/metrics");
        try (HttpClient http = HttpClient.newHttpClient()) {
            assertThat(
                            http.send(
                                            HttpRequest.newBuilder(metricsUri).build(),
                                            HttpResponse.BodyHandlers.ofString())
                                    .body())
                    .contains("coredns_build_info{")
                    .contains("\nprocess_open_fds ", "\nprocess_start_time_seconds ")
                    .containsPattern(
                            "coredns_reload_version_info\\{hash=\"sha512\",value=\"[0-9a-f]{128}\"}"
                                    + " 1");
        }
    }

    @Test
    void metricsAndMetadataIncludeMatchedView() throws Exception {
        String block =
                """
                example.org:0 {
                    bind 127.0.0.1
                    metadata
                    prometheus 127.0.0.1:0
                    %s
                    template IN A {
                        answer "{{ .Name }} 60 IN CNAME view-{{ .Meta \\"view/name\\" }}.example.com."
                    }
                }
                """;
        startServer(
                block.formatted("view first {\nexpr name() == 'a.example.org.'\n}")
                        + block.formatted(""));

        assertThat(cname("a.example.org.")).isEqualTo("view-first.example.com.");
        assertThat(cname("b.example.org.")).isEqualTo("view-.example.com.");
        await().atMost(Duration.ofSeconds(10))
                .untilAsserted(() ->
                        assertThat(registry.scrape())
                                .containsPattern(
                                        "coredns_dns_requests_total.*view=\"first\".*example.org.*"
                                                + " 1")
                                .containsPattern(
                                        "coredns_dns_requests_total.*view=\"\".*example.org.* 1")
                                .containsPattern("coredns_template_matches_total.*view=\"first\"")
                                .containsPattern("coredns_plugin_enabled.*view=\"first\""));
    }

    private String cname(String name) throws IOException {
        return resolver(false)
                .send(query(name))
                .getSection(Section.ANSWER)
                .getFirst()
                .rdataToString();
    }

    @Test
    void forwardingLoopDisablesServerBlock() throws Exception {
        int ownPort = LoopbackPorts.allocate();
        DnsServer server = start(".:" + ownPort, "loop\nforward . 127.0.0.1:" + ownPort);

        await().atMost(Duration.ofSeconds(20))
                .until(() -> server.unreadyPlugins().contains("loop"));
        assertThat(resolver(false).send(query("www.example.org.")).getRcode())
                .isEqualTo(Rcode.REFUSED);
    }

    private void serve(String directives) throws IOException {
        start(".:0", directives);
    }

    private DnsServer start(String key, String directives) throws IOException {
        return startServer(key + " {\n" + directives + "\n}\n");
    }

    private DnsServer startServer(String corefile) throws IOException {
        DnsServer server = DnsTestServers.start(corefile, registry);
        servers.add(server);
        port = server.addresses().values().iterator().next().getPort();
        return server;
    }

    private SimpleResolver resolver(boolean tcp) throws IOException {
        var resolver = new SimpleResolver("127.0.0.1");
        resolver.setPort(port);
        resolver.setTCP(tcp);
        resolver.setTimeout(Duration.ofSeconds(10));
        return resolver;
    }

    private static Message query(String name) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN));
    }

    private String dig(String... args) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("@127.0.0.1", "-p", Integer.toString(port), "+tries=1"));
        command.addAll(List.of(args));
        return DnsTools.run("dig", command.toArray(String[]::new));
    }
}
