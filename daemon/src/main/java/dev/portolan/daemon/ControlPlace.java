package dev.portolan.daemon;

import dev.portolan.config.PortolanConfig;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.net.HostPort;

import java.nio.file.Path;
import java.util.List;

/**
 * Where the settings put a node of the control cluster.
 *
 * @param peers all nodes that they name; this one alone where they name none
 * @param directory with its log, inside of {@code node.dataDir}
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

    /** The node's part of its data directory. */
    public static Path inside(Path dataDir) {
        return dataDir.resolve("raft");
    }

    /** This node, where the others reach it. */
    public NodeAddress own() {
        return peers.stream().filter(peer -> peer.node().equals(self)).findFirst().orElseThrow();
    }

    private static NodeAddress peer(String name, HostPort address) {
        return new NodeAddress(new NodeName(name), address.host(), address.port());
    }
}
