package dev.portolan.daemon.node;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.ControlOptions;
import dev.portolan.control.raft.peer.NodeCredentials;
import dev.portolan.control.raft.peer.PeerIdentity;
import dev.portolan.control.store.state.RetentionLimits;

import java.time.InstantSource;

/** Translates the daemon's settings into the options of its replicated store. */
final class ControlWiring {
    /** The name of the control cluster, which also appears in the nodes' certificates. */
    private static final String CONTROL_CLUSTER_NAME = "portolan";

    private ControlWiring() {}

    static ControlOptions options(
            PortolanConfig config, CertificateAuthority authority, InstantSource clock) {
        PortolanConfig.Control control = config.control();
        ControlNodeLayout layout = ControlNodeLayout.of(config);
        ControlOptions options =
                ControlOptions.of(
                                CONTROL_CLUSTER_NAME,
                                layout.self(),
                                layout.peers(),
                                layout.directory(),
                                clock)
                        .withJoin(control.join())
                        .withKeyFile(EncryptionKeyFile.path(config))
                        .withLimits(limits(control))
                        .withCredentials(
                                control.tls()
                                        .map(tls ->
                                                NodeCredentials.fromFiles(
                                                        tls.certificate(),
                                                        tls.key(),
                                                        tls.authority()))
                                        .orElseGet(() ->
                                                new RenewingNodeCredentials(
                                                        authority,
                                                        new PeerIdentity(
                                                                CONTROL_CLUSTER_NAME,
                                                                layout.self()),
                                                        clock)));
        // A single node has no peers to wait for, so the configured election timeout does not
        // apply.
        return layout.peers().size() == 1
                ? options
                : options.withElectionTimeout(control.electionTimeout(), control.heartbeat());
    }

    /**
     * Returns the limits on the change history, from which watches resume, and on the requests that
     * the store remembers to deduplicate retries.
     */
    private static RetentionLimits limits(PortolanConfig.Control control) {
        return RetentionLimits.INITIAL
                .withHistoryChanges(control.history())
                .withHistoryBytes((long) control.historyMegabytes() << 20)
                .withRequests(control.requestsPerClient(), RetentionLimits.INITIAL.clients());
    }
}
