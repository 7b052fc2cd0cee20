package dev.portolan.dns.server;

import static dev.portolan.dns.fixture.DnsTcpClient.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.ListenerOptions;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.ServerBlockOptions;
import dev.portolan.dns.plugin.ServerContext.HttpContent;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;
import dev.portolan.dns.wire.ResourceRecord;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests the limits on clients that send too much, stall, or do not read their responses. */
@Timeout(60)
class ClientLimitsIT {
    private static final InetSocketAddress LOOPBACK =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    /** Answers everything with 60 KB. */
    private static final class LargeAnswerPlugin implements Plugin {

        @Override
        public String name() {
            return "large";
        }

        @Override
        public Reply serve(Request request, QueryHandler next) {

            return Reply.answer(
                    name(),
                    Collections.nCopies(
                            225, ResourceRecord.txt(DomainName.ROOT, 1, "x".repeat(255))),
                    List.of());
        }
    }

    private final LargeAnswerPlugin plugin = new LargeAnswerPlugin();
    private final QueryResponder largeResponder =
            new QueryResponder(
                    new ZoneRouter(
                            "dns://:0",
                            Map.of(
                                    DomainName.ROOT,
                                    List.of(
                                            new ZoneRouter.Candidate(
                                                    new PluginChain(
                                                            List.of(plugin),
                                                            List.of(),
                                                            ServerBlockOptions.DEFAULT),
                                                    Optional.empty())))),
                    StalledPlugin.newServices());

    @Test
    void pipelinedHttpRequestsWaitUntilRepliesAreRead() throws Exception {
        int count = 120; // Netty closes a connection with more than 128 unanswered requests.
        String head = "GET " + path("a.") + " HTTP/1.1\r\nHost: x\r\n";
        try (HttpListener listener = https(largeResponder);
                Socket client = send(listener.address(), (head + "\r\n").repeat(count))) {
            // Without backpressure, the responses after the first MiB would be short HTTP 429
            // errors, and this read would fail.
            client.getInputStream().skipNBytes(count * 60_000L);
        }
    }

    @Test
    void unreadHttp2RepliesAreLimited() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (HttpListener listener = https(largeResponder)) {
            HttpClientAgent client =
                    vertx.createHttpClient(
                            new HttpClientOptions()
                                    .setProtocolVersion(HttpVersion.HTTP_2)
                                    .setHttp2ClearTextUpgrade(false)
                                    .setInitialSettings(
                                            new Http2Settings().setInitialWindowSize(1)));
            List<Integer> codes = new ArrayList<>();
            for (int i = 0; i < 30 && !codes.contains(429); i++) {
                codes.add(
                        client.request(
                                        HttpMethod.GET,
                                        listener.address().getPort(),
                                        "127.0.0.1",
                                        path("a."))
                                .compose(request ->
                                        request.send()
                                                .map(response ->
                                                        response.pause()
                                                                .exceptionHandler(_ -> {})
                                                                .statusCode()))
                                .await());
            }
            assertThat(codes).startsWith(200).endsWith(429);
            vertx.close()
                    .await(); // Close the client first, or the listener would wait for its open
            // streams.
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void http2StreamsGiveTheirMemoryBack() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (HttpListener listener = https(new StalledPlugin().responder())) {
            HttpClientAgent client =
                    vertx.createHttpClient(
                            new HttpClientOptions()
                                    .setProtocolVersion(HttpVersion.HTTP_2)
                                    .setHttp2ClearTextUpgrade(false));
            for (int i = 0; i < 400; i++) {
                assertThat(
                                client.request(
                                                HttpMethod.GET,
                                                listener.address().getPort(),
                                                "127.0.0.1",
                                                path("a.quick."))
                                        .compose(request -> request.send())
                                        .await()
                                        .statusCode())
                        .isEqualTo(200);
            }
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void aReplyThatCannotBeWrittenGivesItsMemoryBack() throws Exception {
        var responder = new HttpQueryResponder(largeResponder, new EncoderPool());
        var reply =
                new HttpQueryResponder.Result.Message(
                        Buffer.buffer(new byte[60_000]), QueryResponder.OVERLOADED);
        Vertx vertx = Vertx.vertx();
        try (HttpListener listener = https(largeResponder)) {
            HttpConnection connection =
                    vertx.createHttpClient()
                            .request(HttpMethod.GET, listener.address().getPort(), "127.0.0.1", "/")
                            .await()
                            .connection();
            for (int i = 0; i < 100; i++) {
                assertThat(
                                responder.trySend(
                                        connection,
                                        reply,
                                        () -> {
                                            throw new IllegalStateException("The stream is failed");
                                        }))
                        .isTrue();
            }
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void httpQueriesShareTheLimitOnWaitingQueries() throws Exception {
        var slow = new StalledPlugin();
        QueryResponder responder = slow.responder();
        assertThat(
                        slow.services
                                .queryMemory()
                                .tryReserve(InetAddress.ofLiteral("192.0.2.1"), 4 << 20))
                .isPresent();
        try (HttpListener listener = https(responder);
                InputStream reply =
                        URI.create(
                                        "http://127.0.0.1:"
                                                + listener.address().getPort()
                                                + path("a.slow."))
                                .toURL()
                                .openStream()) {
            assertThat(new Message(reply.readAllBytes()).getRcode()).isEqualTo(Rcode.REFUSED);
        }
    }

    @Test
    void aLargeHttpQueryIsRefused() throws Exception {
        try (HttpListener listener = https(largeResponder);
                Socket client =
                        send(
                                listener.address(),
                                "POST /dns-query HTTP/1.0\r\nContent-Length: 4097\r\n\r\n"
                                        + "x".repeat(4097))) {
            assertThat(client.getInputStream())
                    .asString(StandardCharsets.US_ASCII)
                    .contains("at most 4096 bytes");
        }
    }

    @Test
    void concurrentTransfersAreLimited() throws IOException {
        assertThat(nestedTransfers(100)).isEqualTo(QueryResponder.MAX_TRANSFERS);
        assertThat(nestedTransfers(1)).isEqualTo(1);
    }

    /**
     * Starts each transfer while the one before is sending, and counts the ones that get the zone.
     */
    private int nestedTransfers(int count) throws IOException {
        if (count == 0) {
            return 0;
        }
        byte[] wire = query(1, "a.").toWire();
        var encoder = new ReplyEncoder();
        var sent = new AtomicInteger();
        largeResponder.transfer(
                largeResponder
                        .prepare(
                                QueryDecoder.decode(wire, wire.length),
                                LOOPBACK,
                                LOOPBACK,
                                DnsTransport.TCP)
                        .orElseThrow(),
                wire.length,
                0,
                encoder,
                _ -> {
                    if (encoder.answerCount() > 0 && sent.get() == 0) {
                        sent.set(1 + nestedTransfers(count - 1));
                    }
                });
        return sent.get();
    }

    @ParameterizedTest
    @CsvSource({"1, PT1H, GET /health HT", "1, PT1H, ''", "64, PT0.1S, ''"})
    void stalledHealthRequestIsEvictedOrTimesOut(int maxExchanges, Duration deadline, String sent)
            throws Exception {
        try (var executor = new HttpExchangeExecutor(maxExchanges, deadline);
                var server = new PageListener(LOOPBACK, executor);
                Socket stalled = send(server.address(), sent);
                Socket _ = send(server.address(), sent)) {
            assertThatThrownBy(new DataInputStream(stalled.getInputStream())::readByte)
                    .isInstanceOfAny(EOFException.class, SocketException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GET /health?full, 200, OK",
        "HEAD /health, 200, ''",
        "GET /healthy, 404, not found",
        "health, 400, bad request"
    })
    void aProbeIsAnsweredWhileSilentConnectionsFillTheListener(
            String request, int status, String body) throws Exception {
        try (var executor = new HttpExchangeExecutor(1, Duration.ofHours(1));
                var server = new PageListener(LOOPBACK, executor)) {
            server.serve("/health", () -> HttpContent.text(200, "OK"));
            try (Socket _ = send(server.address(), "");
                    Socket probe =
                            send(server.address(), request + " HTTP/1.1\r\nHost: a\r\n\r\n")) {
                String[] response =
                        new String(probe.getInputStream().readAllBytes(), UTF_8)
                                .split("\r\n\r\n", 2);
                assertThat(response[0]).startsWith("HTTP/1.1 " + status);
                assertThat(response[1].strip()).isEqualTo(body);
            }
        }
    }

    private static HttpListener https(QueryResponder responder) throws IOException {
        return HttpListener.open(
                LOOPBACK,
                ListenerOptions.DEFAULT.withReadTimeout(Duration.ofMinutes(1)),
                responder.connectionMemory(),
                ListenerOptions::https,
                _ ->
                        new DnsOverHttpsHandler(
                                new HttpQueryResponder(responder, new EncoderPool()),
                                "https://:0",
                                new SimpleMeterRegistry()));
    }

    private static String path(String name) throws IOException {
        return "/dns-query?dns="
                + Base64.getUrlEncoder().withoutPadding().encodeToString(query(1, name).toWire());
    }

    private static Socket send(InetSocketAddress server, String text) throws IOException {
        var socket = new Socket(server.getAddress(), server.getPort());
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }
}
