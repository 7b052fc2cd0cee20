package dev.portolan.control;

import dev.portolan.control.peer.CredentialSource;
import dev.portolan.control.state.Limits;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The settings of one control node.
 * @param cluster the name of the control cluster; nodes of other clusters are rejected
 * @param nodeId this node's name, which must be among the peers
 * @param peers all nodes: one, three or five
 * @param dataDir this node's directory on durable storage
 * @param electionTimeout the time without contact with the leader after which a node starts an election
 * @param heartbeat the leader's heartbeat interval; at most half the election timeout
 * @param writePatience the time allowed for a write to be committed and applied locally
 * @param readPatience the time allowed for a linearizable read to obtain a read index
 * @param limits the retention limits; the leader's apply to all nodes
 * @param clock the source of timestamps
 * @param credentials this node's certificate for mutual TLS, required if there are other nodes; see {@link dev.portolan.control.peer.PeerIdentity}
 * @param join true if a node without data waits to be added to a running cluster instead of bootstrapping one; {@code peers} then lists the nodes it may contact
 * @param engine the log implementation, which must be the same on all nodes
 * @param routes addresses to dial instead of the peers' advertised ones, for example behind NAT
 * @param keyFile the keyset that encrypts Secrets; it may appear and change while the node runs
 */
public record ControlOptions(
        String cluster,
        NodeName nodeId,
        List<NodeAddress> peers,
        Path dataDir,
        Duration electionTimeout,
        Duration heartbeat,
        Duration writePatience,
        Duration readPatience,
        Limits limits,
        InstantSource clock,
        Optional<CredentialSource> credentials,
        boolean join,
        Engine engine,
        List<NodeAddress> routes,
        Optional<Path> keyFile) {
    private static final Duration ELECTION = Duration.ofSeconds(1);

    public ControlOptions {
        peers = List.copyOf(peers);
        routes = List.copyOf(routes);
    }

    /**
 * Returns options with defaults for all other settings.
 */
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
                ELECTION,
                ELECTION.dividedBy(5),
                Duration.ofSeconds(10),
                Duration.ofSeconds(2),
                Limits.INITIAL,
                clock,
                Optional.empty(),
                false,
                Engine.PORTOLAN,
                List.of(),
                Optional.empty());
    }

    public ControlOptions withLimits(Limits changed) {
        return with(draft -> draft.limits = changed);
    }

    public ControlOptions withElectionTimeout(Duration timeout, Duration beat) {
        return with(draft -> {
            draft.electionTimeout = timeout;
            draft.heartbeat = beat;
        });
    }

    public ControlOptions withCredentials(CredentialSource source) {
        return with(draft -> draft.credentials = Optional.of(source));
    }

    public ControlOptions withJoin(boolean joins) {
        return with(draft -> draft.join = joins);
    }

    public ControlOptions withEngine(Engine other) {
        return with(draft -> draft.engine = other);
    }

    public ControlOptions withRoutes(List<NodeAddress> others) {
        return with(draft -> draft.routes = others);
    }

    public ControlOptions withKeyFile(Path file) {
        return with(draft -> draft.keyFile = Optional.of(file));
    }

    /** The fields that a copy can change. */
    private static final class Draft {
        private Duration electionTimeout;
        private Duration heartbeat;
        private Limits limits;
        private Optional<CredentialSource> credentials;
        private boolean join;
        private Engine engine;
        private List<NodeAddress> routes;
        private Optional<Path> keyFile;

        private Draft(ControlOptions from) {
            this.electionTimeout = from.electionTimeout;
            this.heartbeat = from.heartbeat;
            this.limits = from.limits;
            this.credentials = from.credentials;
            this.join = from.join;
            this.engine = from.engine;
            this.routes = from.routes;
            this.keyFile = from.keyFile;
        }
    }

    private ControlOptions with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return new ControlOptions(
                cluster,
                nodeId,
                peers,
                dataDir,
                draft.electionTimeout,
                draft.heartbeat,
                writePatience,
                readPatience,
                draft.limits,
                clock,
                draft.credentials,
                draft.join,
                draft.engine,
                draft.routes,
                draft.keyFile);
    }
}
