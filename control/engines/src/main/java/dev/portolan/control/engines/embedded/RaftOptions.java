package dev.portolan.control.engines.embedded;

import dev.portolan.control.raft.RaftTiming;
import dev.portolan.control.raft.peer.CredentialSource;
import dev.portolan.control.raft.peer.PeerSettings;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings of one node of the embedded Raft engine.
 *
 * @param cluster the control cluster's name; nodes of other clusters are rejected
 * @param peers the initial members including this node or, when joining, the nodes expected to
 *     contact it. A membership in the log takes precedence
 * @param join true to wait to be added to an existing cluster instead of bootstrapping one
 * @param directory the node's data directory
 * @param credentials the peer TLS credentials; without them the node runs alone and opens no port
 * @param addressOverrides addresses to dial instead of the ones recorded in the membership
 */
public record RaftOptions(
        String cluster,
        NodeName self,
        List<NodeAddress> peers,
        boolean join,
        Path directory,
        RaftTiming timing,
        Optional<CredentialSource> credentials,
        List<NodeAddress> addressOverrides) {
    public RaftOptions {
        peers = List.copyOf(peers);
        addressOverrides = List.copyOf(addressOverrides);
        PeerSettings.validate(self, peers, peers.size() > 1 || join, credentials);
    }

    /** Returns the address to dial for a peer. */
    NodeAddress resolve(NodeAddress advertised) {
        return addressOverrides.stream()
                .filter(peer -> peer.node().equals(advertised.node()))
                .findFirst()
                .orElse(advertised);
    }
}
