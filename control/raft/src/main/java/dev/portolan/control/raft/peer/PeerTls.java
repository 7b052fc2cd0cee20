package dev.portolan.control.raft.peer;

import dev.portolan.model.control.NodeAddress;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Mutual TLS 1.3 (RFC 8446) between control nodes. This class verifies only the peer's certificate
 * chain. The identity is checked afterwards in {@link PeerHandshake}, so that a rejection can carry
 * more detail than a TLS alert.
 */
final class PeerTls {
    private static final String[] PROTOCOLS = {"TLSv1.3"};
    private static final String ANY_KEY_EXCHANGE = "UNKNOWN";
    private static final char[] NO_PASSWORD = {};

    private final PeerIdentity self;
    private final CredentialSource source;

    PeerTls(PeerIdentity self, CredentialSource source) {
        this.self = self;
        this.source = source;
    }

    /**
     * Checks this node's certificate as a peer would.
     *
     * @throws IllegalStateException if peers would reject it
     * @throws IOException if it cannot be read
     */
    void verifyOwnCertificate() throws IOException {
        NodeCredentials credentials = source.current();
        Optional<PeerIdentity> identity = PeerIdentity.of(credentials.leafCertificate());
        if (!identity.equals(Optional.of(self))) {
            throw new IllegalStateException(
                    "the certificate of this node is for "
                            + identity.map(PeerIdentity::toString).orElse("no node")
                            + "; it must have "
                            + self
                            + " as its only subject alternative name of that form");
        }
        X509Certificate[] chain = credentials.chain().toArray(X509Certificate[]::new);
        try {
            X509TrustManager trustManager = trustManager(credentials.authorities());
            trustManager.checkServerTrusted(chain, ANY_KEY_EXCHANGE);
            trustManager.checkClientTrusted(chain, ANY_KEY_EXCHANGE);
        } catch (CertificateException e) {
            throw new IllegalStateException(
                    "the other nodes would refuse the certificate of this node: "
                            + TlsErrorMessages.describe(e, credentials),
                    e);
        } catch (GeneralSecurityException e) {
            throw new IOException("this JDK has no TLS 1.3", e);
        }
    }

    /**
     * Runs the client handshake on a connected socket.
     *
     * @throws IOException if it fails, with the cause and the remedy
     */
    SSLSocket handshakeAsClient(Socket socket, NodeAddress peer) throws IOException {
        NodeCredentials credentials = source.current();
        SSLSocket tlsSocket =
                (SSLSocket)
                        context(credentials)
                                .getSocketFactory()
                                .createSocket(socket, peer.host(), peer.port(), true);
        tlsSocket.setUseClientMode(true);
        return handshake(tlsSocket, credentials);
    }

    /**
     * Runs the server handshake. On failure the TCP socket stays open, so that the caller can drain
     * it and the client receives the alert.
     */
    SSLSocket handshakeAsServer(Socket socket) throws IOException {
        NodeCredentials credentials = source.current();
        SSLSocket tlsSocket =
                (SSLSocket)
                        context(credentials).getSocketFactory().createSocket(socket, null, false);
        tlsSocket.setUseClientMode(false);
        tlsSocket.setNeedClientAuth(true);
        return handshake(tlsSocket, credentials);
    }

    /** Returns a supplier of the current reason to refuse the peer's certificate. */
    Supplier<Optional<String>> refusalOf(SSLSocket socket) throws IOException {
        List<X509Certificate> chain =
                Stream.of(socket.getSession().getPeerCertificates())
                        .map(X509Certificate.class::cast)
                        .toList();
        return () -> source.refusal(chain);
    }

    /** Wraps a TLS error in an exception with an actionable message. */
    IOException explain(SSLException error) throws IOException {
        return new IOException(TlsErrorMessages.describe(error, source.current()), error);
    }

    private static SSLSocket handshake(SSLSocket socket, NodeCredentials credentials)
            throws IOException {
        socket.setEnabledProtocols(PROTOCOLS);
        try {
            socket.startHandshake();
            return socket;
        } catch (SSLException e) {
            throw new IOException(TlsErrorMessages.describe(e, credentials), e);
        }
    }

    private static SSLContext context(NodeCredentials credentials) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(
                    new SingleCertificateKeys[] {new SingleCertificateKeys(credentials)},
                    new X509TrustManager[] {trustManager(credentials.authorities())},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("the node's certificate and key cannot be used", e);
        }
    }

    private static X509TrustManager trustManager(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore trustStore = KeyStore.getInstance("PKCS12");
        trustStore.load(null, NO_PASSWORD);
        for (X509Certificate authority : authorities) {
            trustStore.setCertificateEntry("authority-" + trustStore.size(), authority);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(trustStore);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }
}
