package dev.portolan.control.peer;

import dev.portolan.model.control.NodeName;

import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;

/**
 * The check that authorizes a peer by the identity in its certificate.
 * @param self this node's identity
 * @param others the nodes to accept, or empty to accept any node of this cluster
 */
record Acquaintance(PeerIdentity self, Optional<Set<NodeName>> others) {
    Acquaintance(PeerIdentity self, Set<NodeName> others) {
        this(self, Optional.of(Set.copyOf(others)));
    }

    Acquaintance(PeerIdentity self) {
        this(self, Optional.empty());
    }

    /**
 * Returns the identity in the peer's certificate, if it has one.
 */
    static Optional<PeerIdentity> identity(SSLSocket socket) throws SSLPeerUnverifiedException {
        return socket.getSession().getPeerCertificates()[0] instanceof X509Certificate certificate
                ? PeerIdentity.of(certificate)
                : Optional.empty();
    }

    /**
 * Returns the reason to reject a connecting node, or an empty string to accept it.
 */
    String againstCaller(Optional<PeerIdentity> caller) {
        return caller.isEmpty()
                ? "your certificate names no node; it must have portolan://" + self.cluster() + "/NODE as its only subject alternative name of that form"
                : against(caller.get());
    }

    /**
 * Returns the reason to reject the node reached at the address of {@code expected}, or an empty string to accept it.
 */
    String againstAnswerer(Optional<PeerIdentity> answerer, NodeName expected) {
        String objection = againstCaller(answerer);
        if (!objection.isEmpty() || answerer.orElseThrow().node().equals(expected)) {
            return objection;
        }
        return "dialed node " + expected + " but reached " + answerer.orElseThrow() + "; each peer needs its own address";
    }

    private String against(PeerIdentity other) {
        if (!other.cluster().equals(self.cluster())) {
            return other + " belongs to another control cluster; this one is " + self.cluster();
        }
        if (other.node().equals(self.node())) {
            return "both sides are "
                    + self
                    + "; every node needs a name and a certificate of its own";
        }
        return others.filter(known -> !known.contains(other.node()))
                .map(known ->
                        other
                                + " is not one of this cluster's nodes, "
                                + known.stream().sorted().toList())
                .orElse("");
    }
}
