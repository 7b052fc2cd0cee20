package dev.portolan.daemon.node;

import dev.portolan.api.ApiServer;
import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.console.ConsoleServer;
import dev.portolan.api.grpc.GrpcApiServer;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.dns.DnsServer;
import dev.portolan.members.MembersOptions;
import dev.portolan.replication.ReplicationOptions;

import io.vertx.core.Vertx;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A running control node: the replicated store, the leader's loops, the DNS server, the Kubernetes
 * API and the gRPC API. This is the composition root that wires all modules together. {@link
 * #close} stops the components in reverse order.
 */
public final class PortolanNode implements AutoCloseable {

    private final ComponentLifecycle lifecycle;
    private final NodeCore core;
    private final ApiServer api;
    private final GrpcApiServer grpc;
    private final Optional<ConsoleServer> console;
    private final DnsServer dns;

    private PortolanNode(
            PortolanConfig config, Environment environment, ComponentLifecycle lifecycle)
            throws IOException {
        this.lifecycle = lifecycle;
        core = NodeCore.start(config, environment, lifecycle);
        dns =
                lifecycle.add(
                        "dns",
                        DnsWiring.start(
                                config.dns(),
                                core.control().store(),
                                core.telemetry().registry(),
                                environment));
        var servers = new ApiWiring(config, environment, core, lifecycle);
        api = servers.startKubernetesApi(dns);
        grpc = servers.startGrpcApi();
        console = servers.startConsole(api);
        servers.startXds();
        if (!core.hasStoredState()) {
            core.loops().awaitStarted();
        }
    }

    /** The intervals and timeouts of the member and volume replication loops. */
    public record LoopTiming(MembersOptions members, ReplicationOptions replication) {
        /** Timing that detects failures within seconds, for nearby members. */
        public static final LoopTiming DEMO =
                new LoopTiming(MembersOptions.DEMO, ReplicationOptions.DEMO);

        /** Returns the timing from the {@code members} and {@code volumes} settings. */
        public static LoopTiming of(PortolanConfig config) {
            return new LoopTiming(
                    MembersOptions.DEFAULTS.withFailureDetection(
                            config.members().unreachableAfter(), config.members().observe()),
                    ReplicationOptions.DEFAULTS.withMaxClockDrift(config.volumes().drift()));
        }
    }

    /**
     * The dependencies that a node needs in addition to its settings.
     *
     * @param vertx a shared instance, which the caller closes
     * @param tokens the bearer tokens that both APIs accept
     * @param timing the timing of the member and replication loops
     * @param random the source of UIDs, tokens and jitter; must be thread-safe
     */
    public record Environment(
            Vertx vertx,
            BearerTokens tokens,
            LoopTiming timing,
            InstantSource clock,
            RandomGenerator random) {}

    /**
     * Starts a node and returns once it is serving. A node with stored state serves it even without
     * a leader; a new node waits for a leader.
     *
     * @throws IOException if an address cannot be bound or a file cannot be read
     */
    public static PortolanNode start(PortolanConfig config, Environment environment)
            throws IOException {
        ComponentLifecycle lifecycle = new ComponentLifecycle();
        try {
            return new PortolanNode(config, environment, lifecycle);
        } catch (IOException | RuntimeException e) {
            lifecycle.close();
            throw e;
        }
    }

    /**
     * Blocks until the leader's loops have started, which needs a quorum, or until the node is
     * closed. If this throws, close the node: it could otherwise lead without its loops.
     */
    public void awaitLeaderLoops() {
        core.loops().awaitStarted();
    }

    public ControlNode control() {
        return core.control();
    }

    public ApiServer api() {
        return api;
    }

    public GrpcApiServer grpc() {
        return grpc;
    }

    /** Returns the web console's server, unless {@code console.listen} is off. */
    public Optional<ConsoleServer> console() {
        return console;
    }

    public DnsServer dns() {
        return dns;
    }

    /** Returns the certificate authority that signs the APIs' server certificates. */
    public CertificateAuthority authority() {
        return core.authority();
    }

    @Override
    public void close() {
        lifecycle.close();
    }
}
