package dev.portolan.control.engines;

import dev.portolan.control.engines.etcd.EtcdNodeOptions;
import dev.portolan.control.engines.etcd.EtcdOptions;
import dev.portolan.control.raft.peer.CredentialSource;
import dev.portolan.control.store.encryption.KeyFile;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * The settings of one control node.
 *
 * @param cluster the name of the control cluster; nodes of other clusters are rejected
 * @param nodeId this node's name, which must be among the peers
 * @param peers all nodes: one, three or five
 * @param dataDir this node's directory on durable storage
 * @param electionTimeout the time without contact with the leader after which a node starts an
 *     election
 * @param heartbeat the leader's heartbeat interval; at most half the election timeout
 * @param writeTimeout the time allowed for a write to be committed and applied locally
 * @param readTimeout the time allowed for a linearizable read to obtain a read index
 * @param limits the retention limits; the leader's apply to all nodes
 * @param clock the source of timestamps
 * @param credentials this node's certificate for mutual TLS, required if there are other nodes; see
 *     {@link dev.portolan.control.raft.peer.PeerIdentity}
 * @param join true if a node without data waits to be added to a running cluster instead of
 *     bootstrapping one; {@code peers} then lists the nodes it may contact
 * @param engine the log implementation, which must be the same on all nodes
 * @param routes addresses to dial instead of the peers' advertised ones, for example behind NAT
 * @param keyFile the keyset that encrypts Secrets; it may appear and change while the node runs
 * @param etcd the location of the state if the engine is {@link LogEngine#ETCD}, which uses neither
 *     {@code dataDir}, {@code credentials}, {@code join}, {@code routes} nor the other {@code
 *     peers}
 * @param federationId the fingerprint of the federation's CA; an etcd prefix of another is refused
 */
@RecordBuilder
public record ControlOptions(
        String cluster,
        NodeName nodeId,
        List<NodeAddress> peers,
        Path dataDir,
        Duration electionTimeout,
        Duration heartbeat,
        Duration writeTimeout,
        Duration readTimeout,
        RetentionLimits limits,
        InstantSource clock,
        Optional<CredentialSource> credentials,
        boolean join,
        LogEngine engine,
        List<NodeAddress> routes,
        Optional<KeyFile> keyFile,
        Optional<EtcdOptions> etcd,
        Optional<String> federationId)
        implements ControlOptionsBuilder.With {
    private static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    public ControlOptions {
        peers = List.copyOf(peers);
        routes = List.copyOf(routes);
    }

    /** Returns options with defaults for all other settings. */
    public static ControlOptions of(
            String cluster,
            NodeName nodeId,
            List<NodeAddress> peers,
            Path dataDir,
            InstantSource clock) {
        return new ControlOptions(
                cluster,
                nodeId,
                peers,
                dataDir,
                DEFAULT_ELECTION_TIMEOUT,
                DEFAULT_ELECTION_TIMEOUT.dividedBy(5),
                Duration.ofSeconds(10),
                Duration.ofSeconds(2),
                RetentionLimits.INITIAL,
                clock,
                Optional.empty(),
                false,
                LogEngine.EMBEDDED,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public ControlOptions withElectionTimeout(Duration timeout, Duration heartbeatInterval) {
        return with().electionTimeout(timeout).heartbeat(heartbeatInterval).build();
    }

    public ControlOptions withCredentials(CredentialSource source) {
        return withCredentials(Optional.of(source));
    }

    /** Selects {@link LogEngine#ETCD} with the given etcd. */
    public ControlOptions withEtcd(EtcdOptions location) {
        return with().engine(LogEngine.ETCD).etcd(Optional.of(location)).build();
    }

    public ControlOptions withFederationId(String id) {
        return withFederationId(Optional.of(id));
    }

    public ControlOptions withKeyFile(KeyFile file) {
        return withKeyFile(Optional.of(file));
    }

    /** Returns this node's entry in {@link #peers}. */
    NodeAddress self() {
        return peers.stream().filter(peer -> peer.node().equals(nodeId)).findFirst().orElseThrow();
    }

    EtcdNodeOptions forEtcd() {
        return new EtcdNodeOptions(
                etcd.orElseThrow(() ->
                        new IllegalStateException("the etcd engine needs control.etcd.endpoints")),
                cluster,
                federationId,
                self(),
                electionTimeout,
                clock);
    }
}
