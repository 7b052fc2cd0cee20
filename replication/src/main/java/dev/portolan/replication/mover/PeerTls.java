package dev.portolan.replication.mover;

import com.google.common.cache.CacheBuilder;

import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.PemException;
import dev.portolan.model.net.TlsIdentity;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Mutual TLS 1.3 between volume agents. The common name of a certificate is the name of its member
 * cluster; all nodes of a member share one certificate. Thread-safe.
 *
 * <p>The read timeout of the plain socket applies to the handshake and to the TLS socket. To abort
 * a blocked write, close the plain socket: closing the TLS socket waits for that write.
 */
public final class PeerTls {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTls.class);
    private static final Duration REVOCATION_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_CACHED_CHAINS = 256;
    private static final String PROTOCOL = "TLSv1.3";
    private static final String CIPHER_SUITE = "TLS_AES_128_GCM_SHA256";
    private static final String COMMON_NAME_PREFIX = "CN=";
    private static final String SOURCE_NAME = "the volume agent's certificate";

    /**
     * One version of the credentials.
     *
     * @param trustedChains the chains of lasting connections that this version has accepted
     */
    private record Credentials(
            List<String> pem,
            SSLContext context,
            X509TrustManager trustManager,
            Set<List<X509Certificate>> trustedChains) {}

    private final AtomicReference<Credentials> credentials;
    private final Revocations revocations;

    private PeerTls(AtomicReference<Credentials> credentials, Revocations revocations) {
        this.credentials = credentials;
        this.revocations = revocations;
    }

    /**
     * Parses the Secret of a member's volume agents.
     *
     * @throws PemException if a text is unusable, or the key does not belong to the certificate
     */
    public static PeerTls fromPem(String authority, String certificate, String key) {
        return new PeerTls(
                new AtomicReference<>(parse(authority, certificate, key)), Revocations.NONE);
    }

    /**
     * Switches to renewed credentials. Open connections last while their authority is trusted.
     *
     * @throws PemException if they are unusable; the earlier ones stay in use
     */
    public void reload(String authority, String certificate, String key) {
        if (!current().pem().equals(List.of(authority, certificate))) {
            credentials.set(parse(authority, certificate, key));
            LOG.info("event=certificate-reloaded");
        }
    }

    private Credentials current() {
        return Objects.requireNonNull(credentials.get());
    }

    private static Credentials parse(String authority, String certificate, String key) {
        try {
            TrustManager[] trust =
                    Pem.trustManagers("the volume agents' authority", authority).getTrustManagers();
            SSLContext context = SSLContext.getInstance(PROTOCOL);
            context.init(
                    TlsIdentity.parse(SOURCE_NAME, certificate, key).keyManagers().getKeyManagers(),
                    trust,
                    null);
            return new Credentials(
                    List.of(authority, certificate),
                    context,
                    (X509TrustManager) trust[0],
                    Collections.newSetFromMap(
                            CacheBuilder.newBuilder()
                                    .maximumSize(MAX_CACHED_CHAINS)
                                    .<List<X509Certificate>, Boolean>build()
                                    .asMap()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support " + PROTOCOL, e);
        }
    }

    /** Returns the same credentials, which refuse peers whose certificate is revoked. */
    public PeerTls refusing(Revocations revoked) {
        return new PeerTls(credentials, revoked);
    }

    /**
     * Runs the client's handshake on a connected socket. Closing the result closes {@code plain}.
     *
     * @throws IOException if the server is not an agent of {@code expectedPeer}; the caller still
     *     closes {@code plain}
     */
    public Socket connect(Socket plain, ClusterName expectedPeer) throws IOException {
        var socket =
                (SSLSocket)
                        current()
                                .context()
                                .getSocketFactory()
                                .createSocket(plain, expectedPeer.value(), plain.getPort(), true);
        ClusterName peer = handshake(socket);
        if (!peer.equals(expectedPeer)) {
            throw new SSLPeerUnverifiedException(
                    "the peer has the certificate of " + peer + "; expected " + expectedPeer);
        }
        return socket;
    }

    /** A TLS connection from an authenticated agent of the member {@code peer}. */
    public record Accepted(Socket socket, ClusterName peer) {}

    /**
     * Runs the server's handshake on an accepted socket. Closing the result closes {@code plain}.
     *
     * @throws IOException if the client has no certificate of the authority
     */
    public Accepted accept(Socket plain) throws IOException {
        var socket =
                (SSLSocket) current().context().getSocketFactory().createSocket(plain, null, true);
        socket.setNeedClientAuth(true);
        return new Accepted(socket, handshake(socket));
    }

    private ClusterName handshake(SSLSocket socket) throws IOException {
        socket.setEnabledProtocols(new String[] {PROTOCOL});
        socket.setEnabledCipherSuites(new String[] {CIPHER_SUITE});
        socket.setTcpNoDelay(true);
        socket.startHandshake();
        return verify(socket);
    }

    /**
     * Returns the member at the other end of a socket from {@link #connect} or {@link #accept}.
     * Call it for each request on a lasting connection.
     *
     * @throws IOException if its certificate has been revoked, or its authority is no longer
     *     trusted
     */
    public ClusterName verify(Socket socket) throws IOException {
        List<X509Certificate> chain =
                Stream.of(((SSLSocket) socket).getSession().getPeerCertificates())
                        .map(X509Certificate.class::cast)
                        .toList();
        X509Certificate certificate = chain.getFirst();
        ClusterName peer = memberOf(certificate);
        Credentials own = current();
        if (!own.trustedChains().contains(chain)) {
            if (!Pem.trusts(own.trustManager(), chain)) {
                throw new SSLPeerUnverifiedException(
                        "the authority of " + peer + "'s certificate is no longer trusted");
            }
            own.trustedChains().add(chain);
        }
        if (revocations
                .revokedBefore(peer)
                .filter(MemberAuthority.issueTime(certificate)::isBefore)
                .isPresent()) {
            throw new SSLPeerUnverifiedException(
                    "the certificate of "
                            + peer
                            + " is revoked; `portolan join "
                            + peer
                            + " --rotate-volume-key` replaces it");
        }
        return peer;
    }

    /**
     * Repeats {@link #verify} in the background while {@code plain} is open, and closes it on
     * failure.
     */
    void closeOnRevocation(Socket socket, Socket plain) {
        Thread.ofVirtual()
                .name("revocation-check")
                .start(() -> {
                    try (plain) {
                        while (!plain.isClosed()) {
                            var _ = verify(socket);
                            Thread.sleep(REVOCATION_CHECK_INTERVAL);
                        }
                    } catch (IOException | InterruptedException e) {
                        LOG.warn("event=session-ended reason=\"{}\"", e.getMessage());
                    }
                });
    }

    private static ClusterName memberOf(X509Certificate certificate) throws IOException {
        String subject = certificate.getSubjectX500Principal().getName();
        String problem = "the peer's certificate " + subject + " does not name a member";
        if (!subject.startsWith(COMMON_NAME_PREFIX)) {
            throw new SSLPeerUnverifiedException(problem);
        }
        try {
            return new ClusterName(subject.substring(COMMON_NAME_PREFIX.length()));
        } catch (IllegalArgumentException e) {
            throw new IOException(problem, e);
        }
    }
}
