package dev.portolan.control.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.fixture.LoopbackPorts;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** The base of tests with two nodes, a and b, that echo requests on loopback ports. */
abstract class PeerTransportFixture {
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    static final MessageKind ECHO = new MessageKind(100, "echo", 64, 64);
    static final TestPeerAuthority AUTHORITY = new TestPeerAuthority("CN=ours");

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

    void awaitWarning(String expectedMessage) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(List.copyOf(log.list))
                                .extracting(ILoggingEvent::getFormattedMessage)
                                .anySatisfy(line -> assertThat(line).contains(expectedMessage)));
    }

    PeerTransport start(String name, CredentialSource credentials) throws IOException {
        PeerTransport transport =
                PeerTransport.withStaticPeers(
                        peers, new PeerIdentity("north", id(name)), credentials);
        transports.add(transport);
        transport.handle(ECHO, PeerTransportFixture::handleEcho);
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

    static CompletableFuture<String> echo(PeerTransport caller, MessageKind kind, String text) {
        return caller.call(
                id("b"), kind, text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8), TIMEOUT);
    }

    static Throwable failure(CompletableFuture<?> reply) throws Exception {
        try {
            throw new AssertionError("answered: " + reply.get(10, TimeUnit.SECONDS));
        } catch (ExecutionException e) {
            return e.getCause();
        }
    }

    NodeAddress address(String name) {
        return peers.getOrDefault(id(name), peer(name));
    }

    static NodeName id(String name) {
        return new NodeName(name);
    }

    private static NodeAddress peer(String name) {
        return new NodeAddress(id(name), "127.0.0.1", LoopbackPorts.allocate());
    }
}
