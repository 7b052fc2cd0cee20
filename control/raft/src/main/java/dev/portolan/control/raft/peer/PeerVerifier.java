package dev.portolan.control.raft.peer;

import dev.portolan.model.control.NodeName;

import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/**
 * The check that authorizes a peer by the identity in its certificate.
 *
 * @param self this node's identity
 * @param allowedNodes the nodes to accept, or empty to accept any node of this cluster
 */
record PeerVerifier(PeerIdentity self, Optional<Set<NodeName>> allowedNodes) {
    PeerVerifier(PeerIdentity self, Set<NodeName> allowedNodes) {
        this(self, Optional.of(Set.copyOf(allowedNodes)));
    }

    PeerVerifier(PeerIdentity self) {
        this(self, Optional.empty());
    }

    /** Returns the identity in the peer's certificate, if it has one. */
    static Optional<PeerIdentity> identity(SSLSocket socket) throws SSLPeerUnverifiedException {
        return socket.getSession().getPeerCertificates()[0] instanceof X509Certificate certificate
                ? PeerIdentity.of(certificate)
                : Optional.empty();
    }

    /** Returns the reason to reject a connecting node, or an empty string to accept it. */
    String verifyClient(Optional<PeerIdentity> client) {
        return client.isEmpty()
                ? "your certificate names no node; it must have portolan://"
                        + self.cluster()
                        + "/NODE as its only subject alternative name of that form"
                : verify(client.get());
    }

    /**
     * Returns the reason to reject the node reached at the address of {@code expected}, or an empty
     * string to accept it.
     */
    String verifyServer(Optional<PeerIdentity> server, NodeName expected) {
        String rejection = verifyClient(server);
        if (!rejection.isEmpty() || server.orElseThrow().node().equals(expected)) {
            return rejection;
        }
        return "dialed node "
                + expected
                + " but reached "
                + server.orElseThrow()
                + "; each peer needs its own address";
    }

    private String verify(PeerIdentity peer) {
        if (!peer.cluster().equals(self.cluster())) {
            return peer + " belongs to another control cluster; this one is " + self.cluster();
        }
        if (peer.node().equals(self.node())) {
            return "both sides are "
                    + self
                    + "; every node needs a name and a certificate of its own";
        }
        return allowedNodes
                .filter(allowed -> !allowed.contains(peer.node()))
                .map(allowed ->
                        peer
                                + " is not one of this cluster's nodes, "
                                + allowed.stream().sorted().toList())
                .orElse("");
    }
}
