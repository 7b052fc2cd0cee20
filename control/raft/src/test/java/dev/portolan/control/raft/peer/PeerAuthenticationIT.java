package dev.portolan.control.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.model.control.NodeAddress;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;

/** Tests that only nodes of this cluster connect, and that both sides report why others do not. */
class PeerAuthenticationIT extends PeerTransportFixture {
    private static final Duration DAY = Duration.ofDays(1);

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

    private void assertRejected(PeerTransport caller, String reason) throws Exception {
        assertThat(failure(echo(caller, ECHO, "hello")))
                .isInstanceOf(PeerTransport.NotSentException.class)
                .hasMessageContaining("rejected by the peer: " + reason);
        awaitWarning(reason);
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
