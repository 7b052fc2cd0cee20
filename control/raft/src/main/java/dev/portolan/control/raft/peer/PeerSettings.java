package dev.portolan.control.raft.peer;

import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Validation of a node's peer list and credentials. */
public final class PeerSettings {
    private PeerSettings() {}

    /**
     * Checks that peer names are unique and include this node, and that credentials are present if
     * needed.
     *
     * @param needsTransport true if the node has peers or is joining a cluster
     * @throws IllegalArgumentException if a check fails
     */
    public static void validate(
            NodeName self,
            List<NodeAddress> peers,
            boolean needsTransport,
            Optional<CredentialSource> credentials) {
        Set<NodeName> names = new HashSet<>();
        for (NodeAddress peer : peers) {
            if (!names.add(peer.node())) {
                throw new IllegalArgumentException("duplicate peer name " + peer.node());
            }
        }
        if (!names.contains(self)) {
            throw new IllegalArgumentException("node " + self + " is not among its peers " + names);
        }
        if (needsTransport && credentials.isEmpty()) {
            throw new IllegalArgumentException(
                    "control nodes use mutual TLS: configure a certificate for node " + self);
        }
    }
}
