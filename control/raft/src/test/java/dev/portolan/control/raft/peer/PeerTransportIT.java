package dev.portolan.control.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import dev.portolan.control.raft.wire.WireFormatException;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.fixture.LoopbackPorts;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;

class PeerTransportIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DAY = Duration.ofDays(1);
    private static final MessageKind ECHO = new MessageKind(100, "echo", 64, 64);
    private static final MessageKind LARGER_ECHO = new MessageKind(100, "echo", 1024, 1024);
    private static final MessageKind UNKNOWN = new MessageKind(101, "unregistered", 64, 64);
    private static final TestPeerAuthority AUTHORITY = new TestPeerAuthority("CN=ours");

    private final Map<NodeName, NodeAddress> peers = Map.of(id("a"), peer("a"), id("b"), peer("b"));
    private final Deque<PeerTransport> transports = new ArrayDeque<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void captureLogs() {
        log.start();
        ((Logger) LoggerFactory.getLogger(PeerTransport.class.getPackageName())).addAppender(log);
    }

    @AfterEach
    void close() {
        transports.forEach(PeerTransport::close);
        ((Logger) LoggerFactory.getLogger(PeerTransport.class.getPackageName()))
                .detachAppender(log);
    }

    @Test
    void returnsReplyOrHandlerFailure() throws Exception {
        PeerTransport a = start("a", AUTHORITY.sourceFor("north", "a"));
        start("b", AUTHORITY.sourceFor("north", "b"));

        assertThat(echo(a, ECHO, "hello").get(10, TimeUnit.SECONDS)).isEqualTo("hello");
        assertThat(failure(echo(a, ECHO, "fail")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("node b failed to handle the echo request")
                .hasMessageContaining("asked to fail");
    }

    @Test
    void rejectsNodeOfAnotherClusterWithReasonOnBothSides() throws Exception {
        AtomicReference<NodeCredentials> presented = replaceableCredentials("portolan://north/a");
        PeerTransport a = start("a", presented::get);
        start("b", AUTHORITY.sourceFor("north", "b"));
        presented.set(AUTHORITY.issue("portolan://south/a", DAY));

        assertRejected(
                a, "portolan://south/a belongs to another control cluster; this one is north");
    }

    @Test
    void rejectsNodeOutsidePeerList() throws Exception {
        AtomicReference<NodeCredentials> presented = replaceableCredentials("portolan://north/a");
        PeerTransport a = start("a", presented::get);
        start("b", AUTHORITY.sourceFor("north", "b"));
        presented.set(AUTHORITY.issue("portolan://north/c", DAY));

        assertRejected(a, "portolan://north/c is not one of this cluster's nodes, [a, b]");
    }

    @Test
    void rejectsCertificateWithoutNodeIdentity() throws Exception {
        AtomicReference<NodeCredentials> presented = replaceableCredentials("portolan://north/a");
        PeerTransport a = start("a", presented::get);
        start("b", AUTHORITY.sourceFor("north", "b"));
        presented.set(AUTHORITY.issue("https://example.com/", DAY));

        assertRejected(a, "your certificate names no node; it must have portolan://north/NODE");
    }

    @Test
    void rejectsServerWithWrongIdentity() throws Exception {
        AtomicReference<NodeCredentials> presented = replaceableCredentials("portolan://north/b");
        PeerTransport a = start("a", AUTHORITY.sourceFor("north", "a"));
        start("b", presented::get);
        presented.set(AUTHORITY.issue("portolan://north/a", DAY));

        assertThat(failure(echo(a, ECHO, "hello")))
                .isInstanceOf(PeerTransport.NotSentException.class)
                .hasMessageContaining("both sides are portolan://north/a");
    }

    @Test
    void reportsExpiredCertificateOnBothSides() throws Exception {
        AtomicReference<NodeCredentials> presented = replaceableCredentials("portolan://north/a");
        PeerTransport a = start("a", presented::get);
        start("b", AUTHORITY.sourceFor("north", "b"));
        presented.set(AUTHORITY.issue("portolan://north/a", DAY.negated()));

        assertThat(failure(echo(a, ECHO, "hello")))
                .isInstanceOf(PeerTransport.NotSentException.class)
                .hasMessageContaining("refused this node's certificate")
                .hasMessageContaining("valid until");
        awaitWarning("the presented certificate has expired");
    }

    @Test
    void reportsUntrustedAuthorityOnBothSides() throws Exception {
        AtomicReference<NodeCredentials> presented = replaceableCredentials("portolan://north/a");
        PeerTransport a = start("a", presented::get);
        start("b", AUTHORITY.sourceFor("north", "b"));
        NodeCredentials foreign =
                new TestPeerAuthority("CN=theirs").issue("portolan://north/a", DAY);
        presented.set(
                new NodeCredentials(
                        foreign.chain(), foreign.key(), List.of(AUTHORITY.certificate())));

        assertThat(failure(echo(a, ECHO, "hello")))
                .isInstanceOf(PeerTransport.NotSentException.class)
                .hasMessageContaining("refused this node's certificate")
                .hasMessageContaining("issued by CN=theirs");
        awaitWarning("signed by an unknown authority; this node trusts CN=ours");
    }

    @Test
    void rejectsClientWithoutCertificate() throws Exception {
        start("b", AUTHORITY.sourceFor("north", "b"));
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(null, new X509TrustManager[] {new TrustAllCertificates()}, null);
        try (SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(
                                        InetAddress.getLoopbackAddress(), address("b").port())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            assertThatThrownBy(
                            () -> {
                                socket.startHandshake();
                                assertThat(socket.getInputStream().readAllBytes()).isEmpty();
                                throw new IOException("closed");
                            })
                    .isInstanceOf(IOException.class);
        }
        awaitWarning("presented no certificate; control nodes require mutual TLS");
    }

    @Test
    void serverRejectsPlaintext() throws Exception {
        start("b", AUTHORITY.sourceFor("north", "b"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), address("b").port())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));
            assertThat(socket.getInputStream().readAllBytes()).hasSizeLessThan(64);
        }
        awaitWarning("does not speak TLS; control nodes require mutual TLS 1.3");
    }

    @Test
    void clientRejectsPlaintext() throws Exception {
        PeerTransport a = start("a", AUTHORITY.sourceFor("north", "a"));
        NodeAddress b = address("b");
        try (ServerSocket plain = new ServerSocket(b.port(), 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> respondInPlaintext(plain));
            assertThat(failure(echo(a, ECHO, "hello")))
                    .isInstanceOf(PeerTransport.NotSentException.class)
                    .hasMessageContaining("node b at 127.0.0.1:" + b.port())
                    .hasMessageContaining("does not speak TLS");
        }
    }

    @Test
    void failsToStartWithWrongOrExpiredCertificate() {
        assertThatThrownBy(() -> start("a", AUTHORITY.sourceFor("north", "b")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage(
                        "the certificate of this node is for portolan://north/b; it must have"
                                + " portolan://north/a as its only subject alternative name of that"
                                + " form");
        NodeCredentials expired = AUTHORITY.issue("portolan://north/a", DAY.negated());
        assertThatThrownBy(() -> start("a", () -> expired))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("has expired");
    }

    @Test
    void usesRenewedCertificateWithoutRestart() throws Exception {
        AtomicReference<NodeCredentials> presented = replaceableCredentials("portolan://north/a");
        PeerTransport a = start("a", presented::get);
        start("b", AUTHORITY.sourceFor("north", "b"));
        presented.set(AUTHORITY.issue("portolan://north/a", DAY.negated()));
        assertThat(failure(echo(a, ECHO, "hello"))).hasMessageContaining("refused");

        presented.set(AUTHORITY.issue("portolan://north/a", DAY));

        Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> echo(a, ECHO, "again").get(5, TimeUnit.SECONDS).equals("again"));
    }

    @Test
    void rejectsUnknownMessageKindAndReconnects() throws Exception {
        PeerTransport a = start("a", AUTHORITY.sourceFor("north", "a"));
        start("b", AUTHORITY.sourceFor("north", "b"));

        assertThat(failure(echo(a, UNKNOWN, "hello")))
                .hasMessageContaining("node b refused")
                .hasMessageContaining("unknown request kind 101");
        Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> echo(a, ECHO, "again").get(5, TimeUnit.SECONDS).equals("again"));
    }

    @Test
    void senderAndReceiverBothEnforceSizeLimit() throws Exception {
        PeerTransport a = start("a", AUTHORITY.sourceFor("north", "a"));
        start("b", AUTHORITY.sourceFor("north", "b"));

        assertThat(failure(echo(a, ECHO, "x".repeat(65))))
                .isInstanceOf(PeerTransport.NotSentException.class)
                .hasMessageContaining("65 bytes exceeds the limit of 64");
        assertThat(failure(echo(a, LARGER_ECHO, "x".repeat(65))))
                .hasMessageContaining(
                        "refused a frame from this node: echo request of 65 bytes exceeds the limit"
                                + " of 64");
    }

    @Test
    void malformedReplyClosesConnection() throws Exception {
        PeerTransport a = start("a", AUTHORITY.sourceFor("north", "a"));
        start("b", AUTHORITY.sourceFor("north", "b"));

        assertThat(
                        failure(
                                a.call(
                                        id("b"),
                                        ECHO,
                                        "hello".getBytes(UTF_8),
                                        bytes -> {
                                            throw new WireFormatException("no such reply");
                                        },
                                        TIMEOUT)))
                .isInstanceOf(WireFormatException.class);
        awaitWarning("peer=node b refused=\"no such reply\"");
        awaitWarning("peer=node a refusedUs=\"no such reply\"");
    }

    @Test
    void redialsOnlyAPeerThatCallsFromANewAddress() throws Exception {
        PeerTransport a = start("a", AUTHORITY.sourceFor("north", "a"));
        PeerTransport b = start("b", AUTHORITY.sourceFor("north", "b"));
        callA(b, address("a"));
        CompletableFuture<String> unanswered = echo(a, ECHO, "hang");
        assertThat(echo(a, ECHO, "hello").get(10, TimeUnit.SECONDS)).isEqualTo("hello");

        try (var same = relayToA("127.0.0.1");
                var moved = relayToA("127.0.0.2")) {
            callA(b, new NodeAddress(id("a"), "127.0.0.1", same.getLocalPort()));
            assertThat(unanswered).isNotDone();

            callA(b, new NodeAddress(id("a"), "127.0.0.1", moved.getLocalPort()));
            assertThat(failure(unanswered)).hasMessageContaining("was closed");
            assertThat(echo(a, ECHO, "again").get(10, TimeUnit.SECONDS)).isEqualTo("again");
        }
    }

    private static void callA(PeerTransport caller, NodeAddress route) throws Exception {
        caller.updatePeers(List.of(route));
        caller.call(id("a"), ECHO, new byte[1], bytes -> bytes, TIMEOUT).get(10, TimeUnit.SECONDS);
    }

    /** Returns a listener that relays one connection to node a, from the given source address. */
    private ServerSocket relayToA(String source) throws IOException {
        var listener = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
        var relay =
                new FutureTask<>(() -> {
                    try (Socket in = listener.accept();
                            var out =
                                    new Socket(
                                            "127.0.0.1",
                                            address("a").port(),
                                            InetAddress.ofLiteral(source),
                                            0)) {
                        Thread.startVirtualThread(
                                new FutureTask<>(() ->
                                        out.getInputStream().transferTo(in.getOutputStream())));
                        return in.getInputStream().transferTo(out.getOutputStream());
                    }
                });
        Thread.startVirtualThread(relay);
        return listener;
    }

    private void assertRejected(PeerTransport caller, String reason) throws Exception {
        assertThat(failure(echo(caller, ECHO, "hello")))
                .isInstanceOf(PeerTransport.NotSentException.class)
                .hasMessageContaining("rejected by the peer: " + reason);
        awaitWarning(reason);
    }

    private void awaitWarning(String expectedMessage) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(List.copyOf(log.list))
                                .extracting(ILoggingEvent::getFormattedMessage)
                                .anySatisfy(line -> assertThat(line).contains(expectedMessage)));
    }

    private PeerTransport start(String name, CredentialSource credentials) throws IOException {
        PeerTransport transport =
                PeerTransport.withStaticPeers(
                        peers, new PeerIdentity("north", id(name)), credentials);
        transports.add(transport);
        transport.handle(ECHO, PeerTransportIT::handleEcho);
        transport.start();
        return transport;
    }

    private static CompletableFuture<byte[]> handleEcho(byte[] request) {
        return switch (new String(request, UTF_8)) {
            case "fail" ->
                    CompletableFuture.failedFuture(new IllegalStateException("asked to fail"));
            case "hang" -> new CompletableFuture<>();
            default -> CompletableFuture.completedFuture(request);
        };
    }

    private static CompletableFuture<String> echo(
            PeerTransport caller, MessageKind kind, String text) {
        return caller.call(
                id("b"), kind, text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8), TIMEOUT);
    }

    private static Throwable failure(CompletableFuture<?> reply) throws Exception {
        try {
            throw new AssertionError("answered: " + reply.get(10, TimeUnit.SECONDS));
        } catch (ExecutionException e) {
            return e.getCause();
        }
    }

    private static AtomicReference<NodeCredentials> replaceableCredentials(String uri) {
        return new AtomicReference<>(AUTHORITY.issue(uri, DAY));
    }

    private static void respondInPlaintext(ServerSocket plain) {
        try (Socket socket = plain.accept()) {
            socket.getOutputStream().write("I speak no TLS, whoever you are".getBytes(UTF_8));
            assertThat(socket.getInputStream().read()).isNotNegative();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private NodeAddress address(String name) {
        return peers.getOrDefault(id(name), peer(name));
    }

    private static NodeName id(String name) {
        return new NodeName(name);
    }

    private static NodeAddress peer(String name) {

        return new NodeAddress(id(name), "127.0.0.1", LoopbackPorts.allocate());
    }

    private static final class TrustAllCertificates implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
