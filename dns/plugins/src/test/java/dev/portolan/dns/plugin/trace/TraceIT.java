package dev.portolan.dns.plugin.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.dns.fixture.PluginUnderTest;
import dev.portolan.dns.plugin.WouldBlockSignal;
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

/** Tests the spans that collectors receive over real HTTP. */
@Timeout(120)
class TraceIT {
    private static final String TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String CLIENT_SPAN_ID = "00f067aa0ba902b7";

    private final FakeTraceCollector collector = new FakeTraceCollector();

    TraceIT() throws IOException {}

    @AfterEach
    void close() {
        collector.close();
    }

    @Test
    void emitsNestedSpanForEachPlugin() throws Exception {
        withServer(
                ".:0",
                "trace %s {\nservice dns-fra\n}\nminimal\ncache\nwhoami",
                port -> DnsTools.dig(port, "www.example.org"));

        Map<String, Span> spans =
                receivedZipkinSpans().stream()
                        .collect(Collectors.toMap(Span::name, Function.identity()));
        assertThat(spans).containsOnlyKeys("servedns", "cache", "minimal", "whoami");
        Span root = spans.get("servedns");
        assertThat(root.localServiceName()).isEqualTo("dns-fra");
        assertThat(root.kind()).isEqualTo(Span.Kind.SERVER);
        assertThat(root.parentId()).isNull();
        assertThat(root.tags())
                .containsExactlyInAnyOrderEntriesOf(
                        Map.of(
                                "coredns.io/name", "www.example.org.",
                                "coredns.io/type", "A",
                                "coredns.io/proto", "udp",
                                "coredns.io/remote", "127.0.0.1",
                                "coredns.io/rcode", "NOERROR"));
        assertThat(spans.get("cache").parentId()).isEqualTo(root.id());
        assertThat(spans.get("minimal").parentId()).isEqualTo(spans.get("cache").id());
        assertThat(spans.get("whoami").parentId()).isEqualTo(spans.get("minimal").id());
    }

    /**
     * A query that would block the I/O thread is aborted with a signal and run again on a virtual
     * thread. The aborted attempt must neither count towards sampling nor export a span.
     */
    @Test
    void samplingCountsRetriedQueryOnce() throws Exception {
        PluginUnderTest trace =
                PluginUnderTest.of("trace " + collector.address() + " {\nevery 3\n}");
        Query query = Query.of(DomainName.parse("www.example.org."), RecordType.A);
        try (AutoCloseable _ = trace.context().startupTasks().getFirst().get()) {
            for (int i = 0; i < 9; i++) {
                assertThatThrownBy(() ->
                                trace.query(
                                        query,
                                        request -> {
                                            throw new WouldBlockSignal();
                                        }))
                        .isInstanceOf(WouldBlockSignal.class);
                trace.query(query, request -> Reply.failure(ResponseCode.REFUSED, "", ""));
            }
        }

        assertThat(receivedZipkinSpans())
                .hasSize(3)
                .allSatisfy(span ->
                        assertThat(span.tags()).containsEntry("coredns.io/rcode", "REFUSED"));
    }

    @Test
    void continuesClientTrace() throws Exception {
        withServer("https://.:0", "trace %s\nwhoami", port -> queryOverHttp(port));

        assertThat(receivedZipkinSpans())
                .filteredOn(span -> span.name().equals("servedns"))
                .singleElement()
                .satisfies(span -> {
                    assertThat(span.traceId()).isEqualTo(TRACE_ID);
                    assertThat(span.parentId()).isEqualTo(CLIENT_SPAN_ID);
                });
    }

    @Test
    void clientServerOptionSharesClientSpan() throws Exception {
        withServer(
                "https://.:0", "trace %s {\nclient_server\n}\nwhoami", port -> queryOverHttp(port));

        assertThat(receivedZipkinSpans())
                .hasSize(2)
                .allSatisfy(span -> assertThat(span.traceId()).isEqualTo(TRACE_ID))
                .anySatisfy(span -> {
                    assertThat(span.id()).isEqualTo(CLIENT_SPAN_ID);
                    assertThat(span.shared()).isTrue();
                })
                .anySatisfy(span -> assertThat(span.parentId()).isEqualTo(CLIENT_SPAN_ID));
    }

    @Test
    void exportsToDatadogGroupedByTrace() throws Exception {
        withServer(
                ".:0",
                "trace datadog %s {\n"
                        + "datadog_analytics_rate 0.5\n"
                        + "zipkin_max_batch_interval 1h\n"
                        + "}\n"
                        + "whoami",
                port -> {
                    DnsTools.dig(port, "www.example.org");
                    DnsTools.dig(port, "www.example.org", "AAAA");
                });

        assertThat(collector.requests())
                .allSatisfy(request ->
                        assertThat(request.methodAndPath()).isEqualTo("PUT /v0.3/traces"));
        JsonNode traces = new ObjectMapper().readTree(collector.requests().getFirst().bytes());
        for (JsonNode trace : traces) {
            JsonNode child = trace.get(0);
            JsonNode root = trace.get(1);
            assertThat(child.path("name").asText()).isEqualTo("whoami");
            assertThat(root.path("name").asText()).isEqualTo("servedns");
            assertThat(root.path("service").asText()).isEqualTo("coredns");
            assertThat(root.path("parent_id").asInt()).isZero();
            assertThat(root.path("metrics").path("_dd1.sr.eausr").asDouble()).isEqualTo(0.5);
            assertThat(root.path("duration").asLong()).isPositive();
            assertThat(child.path("parent_id")).isEqualTo(root.path("span_id"));
            assertThat(child.path("trace_id")).isEqualTo(root.path("trace_id"));
        }
    }

    @Test
    void exportsOverOtlp() throws Exception {
        withServer(
                ".:0",
                "trace otlp %s {\nzipkin_max_batch_interval 1h\n}\nwhoami",
                port -> DnsTools.dig(port, "www.example.org"));

        assertThat(collector.requests())
                .singleElement()
                .satisfies(request -> {
                    assertThat(request.methodAndPath()).isEqualTo("POST /v1/traces");
                    assertThat(request.body()).contains("servedns", "whoami", "www.example.org.");
                });
    }

    private List<Span> receivedZipkinSpans() {
        List<Span> spans = new ArrayList<>();
        for (FakeTraceCollector.RecordedRequest request : collector.requests()) {
            assertThat(request.methodAndPath()).isEqualTo("POST /api/v2/spans");
            spans.addAll(SpanBytesDecoder.JSON_V2.decodeList(request.bytes()));
        }
        return spans;
    }

    private static void queryOverHttp(int port) throws IOException, InterruptedException {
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
                                    .header(
                                            "traceparent",
                                            "00-" + TRACE_ID + "-" + CLIENT_SPAN_ID + "-01")
                                    .build(),
                            HttpResponse.BodyHandlers.ofByteArray());
            assertThat(response.statusCode()).isEqualTo(200);
        }
    }

    /** Sends queries to the server on a port. */
    @FunctionalInterface
    private interface ClientAction {
        void run(int port) throws Exception;
    }

    /** Starts a server, runs the action, and closes the server, which flushes all spans. */
    private void withServer(String key, String directives, ClientAction action) throws Exception {
        try (DnsServer server =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        Corefile.parse(
                                key + " {\n" + directives.formatted(collector.address()) + "\n}\n"),
                        new DnsTestStore(),
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1))) {
            action.run(server.addresses().values().iterator().next().getPort());
        }
    }
}
