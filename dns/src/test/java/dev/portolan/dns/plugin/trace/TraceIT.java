package dev.portolan.dns.plugin.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.MemoryStore;
import dev.portolan.dns.fixture.OnePlugin;
import dev.portolan.dns.fixture.Tool;
import dev.portolan.dns.plugin.MustWait;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import zipkin2.Span;
import zipkin2.codec.SpanBytesDecoder;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Tests the spans that collectors receive over real HTTP.
 */
@Timeout(120)
class TraceIT {
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String CLIENT = "00f067aa0ba902b7";

    private final FakeCollector collector = new FakeCollector();

    TraceIT() throws IOException {}

    @AfterEach
    void close() {
        collector.close();
    }

    @Test
    void aQueryIsATraceWithASpanForEachPluginThatItPasses() throws Exception {
        serve(
                ".:0",
                "trace %s {\nservice dns-fra\n}\nminimal\ncache\nwhoami",
                port -> Tool.dig(port, "www.example.org"));

        Map<String, Span> spans =
                zipkin().stream().collect(Collectors.toMap(Span::name, Function.identity()));
        assertThat(spans).containsOnlyKeys("servedns", "cache", "minimal", "whoami");
        Span whole = spans.get("servedns");
        assertThat(whole.localServiceName()).isEqualTo("dns-fra");
        assertThat(whole.kind()).isEqualTo(Span.Kind.SERVER);
        assertThat(whole.parentId()).isNull();
        assertThat(whole.tags())
                .containsExactlyInAnyOrderEntriesOf(
                        Map.of(
                                "coredns.io/name", "www.example.org.",
                                "coredns.io/type", "A",
                                "coredns.io/proto", "udp",
                                "coredns.io/remote", "127.0.0.1",
                                "coredns.io/rcode", "NOERROR"));
        assertThat(spans.get("cache").parentId()).isEqualTo(whole.id());
        assertThat(spans.get("minimal").parentId()).isEqualTo(spans.get("cache").id());
        assertThat(spans.get("whoami").parentId()).isEqualTo(spans.get("minimal").id());
    }

    @Test
    void oneQueryOfSoManyIsTracedAlsoWhenTheyAreAskedAgainOnAnotherThread() throws Exception {
        OnePlugin trace = OnePlugin.of("trace " + collector.address() + " {\nevery 3\n}");
        Query query = Query.of(DomainName.parse("www.example.org."), RecordType.A);
        try (AutoCloseable _ = trace.parts().preparations().getFirst().get()) {
            for (int i = 0; i < 9; i++) {
                assertThatThrownBy(() ->
                                trace.ask(
                                        query,
                                        request -> {
                                            throw new MustWait();
                                        }))
                        .isInstanceOf(MustWait.class);
                trace.ask(query, request -> Reply.failure(ResponseCode.REFUSED, "", ""));
            }
        }

        assertThat(zipkin())
                .hasSize(3)
                .allSatisfy(span ->
                        assertThat(span.tags()).containsEntry("coredns.io/rcode", "REFUSED"));
    }

    @Test
    void aClientThatIsTracedFindsTheQueryInItsTrace() throws Exception {
        serve("https://.:0", "trace %s\nwhoami", port -> askOverHttp(port));

        assertThat(zipkin())
                .filteredOn(span -> span.name().equals("servedns"))
                .singleElement()
                .satisfies(span -> {
                    assertThat(span.traceId()).isEqualTo(TRACE);
                    assertThat(span.parentId()).isEqualTo(CLIENT);
                });
    }

    @Test
    void orSharesItsSpan() throws Exception {
        serve("https://.:0", "trace %s {\nclient_server\n}\nwhoami", port -> askOverHttp(port));

        assertThat(zipkin())
                .hasSize(2)
                .allSatisfy(span -> assertThat(span.traceId()).isEqualTo(TRACE))
                .anySatisfy(span -> {
                    assertThat(span.id()).isEqualTo(CLIENT);
                    assertThat(span.shared()).isTrue();
                })
                .anySatisfy(span -> assertThat(span.parentId()).isEqualTo(CLIENT));
    }

    @Test
    void theAgentOfDatadogGetsWholeTraces() throws Exception {
        serve(
                ".:0",
                "trace datadog %s {\ndatadog_analytics_rate 0.5\n}\nwhoami",
                port -> {
                    Tool.dig(port, "www.example.org");
                    Tool.dig(port, "www.example.org", "AAAA");
                });

        assertThat(collector.received())
                .allSatisfy(one -> assertThat(one.what()).isEqualTo("PUT /v0.3/traces"));
        JsonNode traces = new ObjectMapper().readTree(collector.received().getFirst().bytes());
        for (JsonNode trace : traces) {
            JsonNode inner = trace.get(0);
            JsonNode whole = trace.get(1);
            assertThat(inner.path("name").asText()).isEqualTo("whoami");
            assertThat(whole.path("name").asText()).isEqualTo("servedns");
            assertThat(whole.path("service").asText()).isEqualTo("coredns");
            assertThat(whole.path("parent_id").asInt()).isZero();
            assertThat(whole.path("metrics").path("_dd1.sr.eausr").asDouble()).isEqualTo(0.5);
            assertThat(whole.path("duration").asLong()).isPositive();
            assertThat(inner.path("parent_id")).isEqualTo(whole.path("span_id"));
            assertThat(inner.path("trace_id")).isEqualTo(whole.path("trace_id"));
        }
    }

    @Test
    void openTelemetryHasItsOwnProtocol() throws Exception {
        serve(".:0", "trace otlp %s\nwhoami", port -> Tool.dig(port, "www.example.org"));

        assertThat(collector.received())
                .singleElement()
                .satisfies(one -> {
                    assertThat(one.what()).isEqualTo("POST /v1/traces");
                    assertThat(one.body()).contains("servedns", "whoami", "www.example.org.");
                });
    }

    private List<Span> zipkin() {
        List<Span> spans = new ArrayList<>();
        for (FakeCollector.Received one : collector.received()) {
            assertThat(one.what()).isEqualTo("POST /api/v2/spans");
            spans.addAll(SpanBytesDecoder.JSON_V2.decodeList(one.bytes()));
        }
        return spans;
    }

    private static void askOverHttp(int port) throws IOException, InterruptedException {
        byte[] query = new byte[17 + 12];
        query[5] = 1;
        byte[] question = {3, 'w', 'w', 'w', 7, 'e', 'x', 'a', 'm', 'p', 'l', 'e', 0, 0, 1, 0, 1};
        System.arraycopy(question, 0, query, 12, question.length);
        var url =
                "http://127.0.0.1:%d/dns-query?dns=%s"
                        .formatted(port, Base64.getUrlEncoder().encodeToString(query));
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<byte[]> response =
                    client.send(
                            HttpRequest.newBuilder(URI.create(url))
                                    .header("traceparent", "00-" + TRACE + "-" + CLIENT + "-01")
                                    .build(),
                            HttpResponse.BodyHandlers.ofByteArray());
            assertThat(response.statusCode()).isEqualTo(200);
        }
    }

    /**
 * Sends queries to the server on a port.
 */
    @FunctionalInterface
    private interface Asking {
        void ask(int port) throws Exception;
    }

    /**
 * Starts a server, runs the action, and closes the server, which flushes all spans.
 */
    private void serve(String key, String directives, Asking asking) throws Exception {
        try (DnsServer server =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        Corefile.parse(
                                key + " {\n" + directives.formatted(collector.address()) + "\n}\n"),
                        new MemoryStore(),
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1))) {
            asking.ask(server.addresses().values().iterator().next().getPort());
        }
    }
}
