package dev.portolan.control.engines.atomix;

import dev.portolan.control.raft.RaftTiming;
import dev.portolan.control.raft.peer.CredentialSource;
import dev.portolan.control.raft.peer.PeerSettings;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings of one node of the Atomix engine.
 *
 * @param cluster the name of the control cluster; nodes of other clusters are rejected
 * @param peers all nodes, including this one
 * @param directory this node's directory on durable storage
 * @param segmentBytes the size of a journal segment; compaction deletes whole segments
 * @param credentials this node's certificate for mutual TLS, required if there are other nodes
 */
public record AtomixOptions(
        String cluster,
        NodeName self,
        List<NodeAddress> peers,
        Path directory,
        RaftTiming timing,
        int segmentBytes,
        Optional<CredentialSource> credentials) {
    /** The size limit of a journal entry. {@link CommandFragments} splits larger commands. */
    static final int MAX_ENTRY_BYTES = CommandFragments.MAX_FRAGMENT_BYTES + 4 * 1024;

    public AtomixOptions {
        peers = List.copyOf(peers);
        PeerSettings.validate(self, peers, peers.size() > 1, credentials);
        if (segmentBytes < 2 * MAX_ENTRY_BYTES) {
            throw new IllegalArgumentException(
                    "a segment must have at least "
                            + 2 * MAX_ENTRY_BYTES
                            + " bytes, not "
                            + segmentBytes);
        }
    }

    /** Returns the directory that Atomix manages. */
    Path journalDirectory() {
        return directory.resolve("raft");
    }

    NodeAddress selfAddress() {
        return peers.stream().filter(peer -> peer.node().equals(self)).findFirst().orElseThrow();
    }
}
