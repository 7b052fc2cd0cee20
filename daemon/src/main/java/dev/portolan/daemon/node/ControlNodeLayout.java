package dev.portolan.daemon.node;

import dev.portolan.config.PortolanConfig;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.net.HostPort;

import java.nio.file.Path;
import java.util.List;

/**
 * A control node's name, Raft peers and Raft directory, derived from the settings.
 *
 * @param peers all configured nodes; only this node if {@code control.peers} is empty
 * @param directory the subdirectory of {@code node.dataDir} that holds the Raft log
 */
public record ControlNodeLayout(NodeName self, List<NodeAddress> peers, Path directory) {
    public ControlNodeLayout {
        peers = List.copyOf(peers);
    }

    public static ControlNodeLayout of(PortolanConfig config) {
        String name = config.node().name();
        PortolanConfig.Control control = config.control();
        return new ControlNodeLayout(
                new NodeName(name),
                control.peers().isEmpty()
                        ? List.of(toAddress(name, control.raft()))
                        : control.peers().stream()
                                .map(peer -> toAddress(peer.name(), peer.address()))
                                .toList(),
                raftDirectory(config.node().dataDir()));
    }

    /** Returns the subdirectory of a data directory that holds the Raft log. */
    public static Path raftDirectory(Path dataDir) {
        return dataDir.resolve("raft");
    }

    /** Returns the address at which the peers reach this node. */
    public NodeAddress ownAddress() {
        return peers.stream().filter(peer -> peer.node().equals(self)).findFirst().orElseThrow();
    }

    private static NodeAddress toAddress(String name, HostPort address) {
        return new NodeAddress(new NodeName(name), address.host(), address.port());
    }
}
