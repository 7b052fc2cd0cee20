package dev.portolan.daemon;

import dev.portolan.config.PortolanConfig;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.net.HostPort;

import java.nio.file.Path;
import java.util.List;

/**
 * A control node's name, Raft peers and Raft directory, derived from the settings.
 * @param peers all configured nodes; only this node if {@code control.peers} is empty
 * @param directory the subdirectory of {@code node.dataDir} that holds the Raft log
 */
public record ControlPlace(NodeName self, List<NodeAddress> peers, Path directory) {
    public ControlPlace {
        peers = List.copyOf(peers);
    }

    public static ControlPlace of(PortolanConfig config) {
        String name = config.node().name();
        PortolanConfig.Control control = config.control();
        return new ControlPlace(
                new NodeName(name),
                control.peers().isEmpty()
                        ? List.of(peer(name, control.raft()))
                        : control.peers().stream().map(p -> peer(p.name(), p.address())).toList(),
                inside(config.node().dataDir()));
    }

    /**
 * Returns the subdirectory of a data directory that holds the Raft log.
 */
    public static Path inside(Path dataDir) {
        return dataDir.resolve("raft");
    }

    /**
 * Returns the address at which the peers reach this node.
 */
    public NodeAddress own() {
        return peers.stream().filter(peer -> peer.node().equals(self)).findFirst().orElseThrow();
    }

    private static NodeAddress peer(String name, HostPort address) {
        return new NodeAddress(new NodeName(name), address.host(), address.port());
    }
}
