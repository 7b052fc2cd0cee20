package dev.portolan.benchmarks;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.control.engines.ControlOptions;
import dev.portolan.control.engines.LocalControlCluster;
import dev.portolan.control.raft.peer.PeerIdentity;
import dev.portolan.daemon.node.RenewingNodeCredentials;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.UnaryOperator;

/** The start of control nodes in the benchmark's own process. A node's fatal error is thrown. */
public final class InProcessCluster {
    private InProcessCluster() {}

    /** Starts the nodes without waiting for an election. Several nodes connect over mutual TLS. */
    public static LocalControlCluster start(int nodes, Path directory) {
        InstantSource clock = InstantSource.system();
        return LocalControlCluster.start(
                nodes,
                directory,
                clock,
                (message, cause) -> {
                    throw new IllegalStateException(message, cause);
                },
                nodes == 1 ? UnaryOperator.identity() : mutualTls(clock));
    }

    private static UnaryOperator<ControlOptions> mutualTls(InstantSource clock) {
        var authority = CertificateAuthority.inMemory("benchmark", clock);
        return options -> {
            var identity = new PeerIdentity(options.cluster(), options.nodeId());
            return options.withCredentials(new RenewingNodeCredentials(authority, identity, clock));
        };
    }
}
