package dev.portolan.control.raft.peer;

import dev.portolan.model.control.NodeAddress;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.PublicKey;

import javax.net.ssl.SSLSocket;

/** Finds the key that a node uses now. An open connection may predate a renewal. */
public record PeerKeyProbe(PeerIdentity self, CredentialSource credentials) {
    private static final int TIMEOUT_MILLIS = 2_000;

    /**
     * Blocks for a TLS handshake, unless the node is this one.
     *
     * @throws IOException if the node does not answer with a trusted certificate
     */
    public PublicKey keyOf(NodeAddress node) throws IOException {
        if (node.node().equals(self.node())) {
            return credentials.current().leafCertificate().getPublicKey();
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(node.host(), node.port()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            SSLSocket tlsSocket = new PeerTls(self, credentials).handshakeAsClient(socket, node);
            return tlsSocket.getSession().getPeerCertificates()[0].getPublicKey();
        }
    }
}
