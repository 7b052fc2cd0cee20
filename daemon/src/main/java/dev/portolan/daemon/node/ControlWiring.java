package dev.portolan.daemon.node;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.ControlOptions;
import dev.portolan.control.engines.LogEngine;
import dev.portolan.control.engines.etcd.EtcdOptions;
import dev.portolan.control.raft.peer.NodeCredentials;
import dev.portolan.control.raft.peer.PeerIdentity;
import dev.portolan.control.store.state.RetentionLimits;

import java.io.IOException;
import java.time.InstantSource;

/** Translates the daemon's settings into the options of its replicated store. */
public final class ControlWiring {
    /** The name of the control cluster, which also appears in the nodes' certificates. */
    private static final String CONTROL_CLUSTER_NAME = "portolan";

    private ControlWiring() {}

    static ControlOptions options(
            PortolanConfig config, CertificateAuthority authority, InstantSource clock)
            throws IOException {
        PortolanConfig.Control control = config.control();
        ControlNodeLayout layout = ControlNodeLayout.of(config);
        var self = new PeerIdentity(CONTROL_CLUSTER_NAME, layout.self());
        var credentials =
                control.tls()
                        .map(tls ->
                                NodeCredentials.fromFiles(
                                        tls.certificate(), tls.key(), tls.authority()))
                        .orElseGet(() -> new RenewingNodeCredentials(authority, self, clock));
        ControlOptions options =
                ControlOptions.of(
                                CONTROL_CLUSTER_NAME,
                                layout.self(),
                                layout.peers(),
                                layout.directory(),
                                clock)
                        .withJoin(control.join())
                        .withKeyFile(EncryptionKeyFile.of(config))
                        .withLimits(limits(control))
                        .withCredentials(credentials);
        options =
                switch (control.engine()) {
                    case EMBEDDED -> options.withEngine(LogEngine.EMBEDDED);
                    case ATOMIX -> options.withEngine(LogEngine.ATOMIX);
                    case ETCD ->
                            options.withEtcd(etcd(config))
                                    .withFederationId(
                                            PkiDirectory.fingerprint(config).orElseThrow());
                };
        // A single node has no peers to wait for, so the configured election timeout does not
        // apply.
        return layout.peers().size() == 1 && control.etcd().isEmpty()
                ? options
                : options.withElectionTimeout(control.electionTimeout(), control.heartbeat());
    }

    /** Returns the location of the state. The engine must be etcd. */
    public static EtcdOptions etcd(PortolanConfig config) {
        PortolanConfig.Etcd etcd = config.control().etcd().orElseThrow();
        return new EtcdOptions(
                etcd.endpoints(),
                etcd.prefix(),
                etcd.tls()
                        .map(tls ->
                                new EtcdOptions.Tls(
                                        tls.authority(), tls.certificate(), tls.key())));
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
