package dev.portolan.chaos.control.process;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.control.ControlNode;
import dev.portolan.control.ControlOptions;
import dev.portolan.control.Engine;
import dev.portolan.control.peer.PeerIdentity;
import dev.portolan.daemon.IssuedCredentials;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/**
 * The main class of a node under test. Runs a control node and its {@link Door} until standard input closes, which happens when the parent process exits. A node that refuses to start logs {@code node=refused cause="..."}, and one that halts logs {@code node=halted cause="..."}.
 * 
 * <p>Arguments: the node name; the data directory; the {@code HOST:PORT} for clients; an {@link Engine}; {@code found} (bootstrap) or {@code join}; the membership as {@code NAME=HOST:PORT,...}; and, in the same format, addresses to dial instead of those in the membership.
 */
public final class ControlProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ControlProcess.class);
    private static final String CLUSTER = "chaos";
    private static final int DOOR_BACKLOG = 64;
    private static final int REFUSED = 3;

    private ControlProcess() {}

    public static void main(String[] arguments) throws IOException {
        ControlNode node;
        try {
            node = ControlNode.start(options(arguments));
        } catch (IllegalStateException | UncheckedIOException e) {
            LOG.error("node=refused cause=\"{}\"", e.getMessage(), e);
            Runtime.getRuntime().halt(REFUSED);
            throw e;
        }
        String[] door = arguments[2].split(":");
        ServerSocket listener =
                new ServerSocket(
                        Integer.parseInt(door[1]), DOOR_BACKLOG, InetAddress.getByName(door[0]));
        Thread.ofVirtual().name("line-protocol").start(new Door(node, listener));
        while (System.in.read() >= 0) {
            // The parent sends no input. Wait for EOF.
        }
        Runtime.getRuntime().halt(0);
    }

    private static ControlOptions options(String[] arguments) {
        NodeName self = new NodeName(arguments[0]);
        Path data = Path.of(arguments[1]);
        InstantSource clock = InstantSource.system();
        return ControlOptions.of(CLUSTER, self, peers(arguments[5]), data, clock)
                .withEngine(Engine.valueOf(arguments[3]))
                .withJoin(arguments[4].equals("join"))
                .withRoutes(peers(arguments[6]))
                .withCredentials(
                        new IssuedCredentials(
                                authority(data.resolveSibling("pki")),
                                new PeerIdentity(CLUSTER, self),
                                clock));
    }

    private static List<NodeAddress> peers(String list) {
        return Stream.of(list.split(","))
                .filter(one -> !one.isEmpty())
                .map(NodeAddress::parse)
                .toList();
    }

    /**
 * Opens the certificate authority that all nodes share. The parent creates it beside their data directories before it starts them.
 */
    public static CertificateAuthority authority(Path pki) {
        return CertificateAuthority.in(pki, "chaos", InstantSource.system());
    }
}
