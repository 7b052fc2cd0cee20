package dev.portolan.daemon;

import dev.portolan.api.ApiOptions;
import dev.portolan.api.ApiServer;
import dev.portolan.api.EndpointSecurity;
import dev.portolan.api.ProtocolMount;
import dev.portolan.api.admission.Admission;
import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.UserLimits;
import dev.portolan.api.grpc.GrpcPlugins;
import dev.portolan.api.grpc.PlacementServer;
import dev.portolan.api.grpc.StoredPlacements;
import dev.portolan.api.kube.protocol.Answer;
import dev.portolan.api.kube.verb.ObjectVerbs;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.ControlNode;
import dev.portolan.control.ControlOptions;
import dev.portolan.control.QuotaStore;
import dev.portolan.control.peer.NodeCredentials;
import dev.portolan.control.peer.PeerIdentity;
import dev.portolan.control.placement.PlacementDriver;
import dev.portolan.control.placement.ProposedMoves;
import dev.portolan.control.placement.RecalledDecisions;
import dev.portolan.control.placement.RehearsedWhatIf;
import dev.portolan.control.state.Limits;
import dev.portolan.daemon.cluster.FollowedClusters;
import dev.portolan.daemon.telemetry.PlacementMetrics;
import dev.portolan.daemon.telemetry.PlacementTraces;
import dev.portolan.discovery.SlowStart;
import dev.portolan.dns.BuiltInCorefile;
import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.catalog.CatalogObjects;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.server.UdpSettings;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.pull.AgentEndpoint;
import dev.portolan.members.pull.AgentRegistry;
import dev.portolan.members.pull.PullProtocol;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.rebalance.Rebalancer;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Vertx;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A running control node: the replicated store, the leader's loops, the DNS server, the Kubernetes API and the gRPC API. This is the composition root that wires all modules together. {@link #close} stops the components in reverse order.
 */
public final class PortolanNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PortolanNode.class);

    /**
 * The name of the control cluster, which also appears in the nodes' certificates.
 */
    private static final String CONTROL_CLUSTER = "portolan";

    private static final Duration READY_DEADLINE = Duration.ofSeconds(60);

    /**
 * The time for an operator to add a joining node, and for that node to receive the state.
 */
    private static final Duration JOIN_DEADLINE = Duration.ofMinutes(15);

    private final Lifecycle lifecycle;
    private final CertificateAuthority authority;
    private final ControlNode control;
    private final ApiServer api;
    private final PlacementServer grpc;
    private final DnsServer dns;

    private PortolanNode(
            Lifecycle lifecycle,
            CertificateAuthority authority,
            ControlNode control,
            ApiServer api,
            PlacementServer grpc,
            DnsServer dns) {
        this.lifecycle = lifecycle;
        this.authority = authority;
        this.control = control;
        this.api = api;
        this.grpc = grpc;
        this.dns = dns;
    }

    /**
 * The intervals and timeouts of the member and volume replication loops.
 */
    public record Pace(MembersOptions members, ReplicationOptions replication) {
        /**
 * Timing that detects failures within seconds, for nearby members.
 */
        public static final Pace DEMO = new Pace(MembersOptions.DEMO, ReplicationOptions.DEMO);

        /**
 * Returns the timing from the {@code members} and {@code volumes} settings.
 */
        public static Pace of(PortolanConfig config) {
            return new Pace(
                    MembersOptions.DEFAULTS.watching(
                            config.members().unreachableAfter(), config.members().observe()),
                    ReplicationOptions.DEFAULTS.withDrift(config.volumes().drift()));
        }
    }

    /**
 * The dependencies that a node needs in addition to its settings.
 * @param vertx a shared instance, which the caller closes
 * @param tokens the bearer tokens that both APIs accept
 * @param pace the timing of the member and replication loops
 * @param random the source of UIDs, tokens and jitter; must be thread-safe
 */
    public record Surroundings(
            Vertx vertx,
            BearerTokens tokens,
            Pace pace,
            InstantSource clock,
            RandomGenerator random) {}

    /**
 * Starts a node and returns once it is serving. A node with stored state serves it even without a leader; a new node waits for a leader.
 * @throws IOException if an address cannot be bound or a file cannot be read
 */
    public static PortolanNode start(PortolanConfig config, Surroundings surroundings)
            throws IOException {
        Lifecycle lifecycle = new Lifecycle();
        try {
            return start(config, surroundings, lifecycle);
        } catch (IOException | RuntimeException e) {
            lifecycle.close();
            throw e;
        }
    }

    private static PortolanNode start(
            PortolanConfig config, Surroundings around, Lifecycle lifecycle) throws IOException {
        InstantSource clock = around.clock();
        NodeKeys.createForNewCluster(config);
        CertificateAuthority authority =
                CertificateAuthority.in(config.api().pki(), "portolan", clock);
        ControlNode control =
                lifecycle.add(
                        "control", ControlNode.start(controlOptions(config, authority, clock)));
        boolean knowsTheState = control.recall(READY_DEADLINE);
        control.requireSecretKeys();
        ResourceStore store = control.store();
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        PlacementMetrics metrics = new PlacementMetrics(registry);
        metrics.watch(control.leadership(), store);
        QuotaStore clientStore = StorageQuotas.enforce(config.storage(), control, registry);
        EventSink events = metrics.counting(control.events());
        PlacementDriver placing =
                lifecycle.add(
                        "placement",
                        new PlacementDriver(
                                store,
                                clientStore.limiting(
                                        committer(control, config, metrics, lifecycle)),
                                control.leadership(),
                                events,
                                metrics.timing(Scheduler.standard()),
                                lifecycle.add("plugins", new GrpcPlugins()),
                                clock));
        ProposedMoves moves = new ProposedMoves(Rebalancer.standard(), control::state, clock);
        FederationLoops loops =
                lifecycle.add(
                        "loops",
                        FederationLoops.start(
                                control,
                                events,
                                placing,
                                moves,
                                around,
                                patience(control),
                                knowsTheState));
        DnsServer dns = lifecycle.add("dns", dns(config.dns(), store, registry, around));
        EndpointSecurity security =
                SecurityWiring.start(config.security(), around, registry, lifecycle);
        KindRegistry kinds = KindRegistry.federation();
        List<Admission> admissions = NameAdmission.afterBuiltIns(kinds, store);
        PortolanConfig.Fairness share = config.fairness();
        var flow =
                new FlowControl(
                        UserLimits.of(share.cpuPercent(), share.cpuBurst(), share.watches()));
        ApiOptions options =
                ApiOptions.of(
                                "portolan",
                                SecurityWiring.endpoint(
                                                config.api().listen(), config, authority, security)
                                        .withFlowControl(flow))
                        .withAdmissions(admissions)
                        .withRoute("/metrics", request -> Answer.text(200, registry.scrape()));
        var agents =
                new AgentEndpoint(
                        new AgentRegistry(store, authority::issueAgent, clock), loops::tunnels);
        ApiServer api =
                lifecycle.add(
                        "api",
                        ApiServer.start(
                                around.vertx(),
                                options,
                                clientStore,
                                kinds,
                                clock,
                                around.random(),
                                new ProtocolMount(PullProtocol.PREFIX, agents::handle)));
        PlacementServer grpc =
                lifecycle.add(
                        "grpc",
                        PlacementServer.start(
                                around.vertx(),
                                SecurityWiring.endpoint(
                                                config.grpc().listen(), config, authority, security)
                                        .withFlowControl(flow),
                                store,
                                new StoredPlacements(
                                        store,
                                        placing,
                                        new RecalledDecisions(Scheduler.standard(), control::state),
                                        new RehearsedWhatIf(
                                                Scheduler.standard(), control::state, clock),
                                        moves,
                                        new ObjectVerbs(
                                                clientStore,
                                                admissions,
                                                false,
                                                clock,
                                                around.random()),
                                        kinds,
                                        clock),
                                control.cluster(),
                                control.backups(),
                                () -> isReady(control)));
        if (!knowsTheState) {
            loops.awaitBegun();
        }
        return new PortolanNode(lifecycle, authority, control, api, grpc, dns);
    }

    public ControlNode control() {
        return control;
    }

    public ApiServer api() {
        return api;
    }

    public PlacementServer grpc() {
        return grpc;
    }

    public DnsServer dns() {
        return dns;
    }

    /**
 * Returns the certificate authority that signs the APIs' server certificates.
 */
    public CertificateAuthority authority() {
        return authority;
    }

    @Override
    public void close() {
        lifecycle.close();
    }

    /**
 * Returns the time to wait for a leader. A joining node waits longer, because an operator has to add it.
 */
    private static Duration patience(ControlNode control) {
        if (!control.options().join()) {
            return READY_DEADLINE;
        }
        LOG.info(
                "event=awaiting_cluster node={} hint=\"if this node is new, run: portolan nodes add NAME=HOST:PORT\"",
                control.options().nodeId());
        return JOIN_DEADLINE;
    }

    private static ControlOptions controlOptions(
            PortolanConfig config, CertificateAuthority authority, InstantSource clock) {
        PortolanConfig.Control control = config.control();
        ControlPlace place = ControlPlace.of(config);
        ControlOptions options =
                ControlOptions.of(
                                CONTROL_CLUSTER,
                                place.self(),
                                place.peers(),
                                place.directory(),
                                clock)
                        .withJoin(control.join())
                        .withKeyFile(NodeKeys.file(config))
                        .withLimits(limits(control))
                        .withCredentials(
                                control.tls()
                                        .map(tls ->
                                                NodeCredentials.files(
                                                        tls.certificate(),
                                                        tls.key(),
                                                        tls.authority()))
                                        .orElseGet(() ->
                                                new IssuedCredentials(
                                                        authority,
                                                        new PeerIdentity(
                                                                CONTROL_CLUSTER, place.self()),
                                                        clock)));
        // A single node has no peers to wait for, so the configured election timeout does not
        // apply.
        return place.peers().size() == 1
                ? options
                : options.withElectionTimeout(control.electionTimeout(), control.heartbeat());
    }

    private static Limits limits(PortolanConfig.Control control) {
        return Limits.INITIAL
                .withHistoryChanges(control.history())
                .withHistoryBytes((long) control.historyMegabytes() << 20)
                .withRequests(control.requestsPerClient(), Limits.INITIAL.clients());
    }

    private static PlanCommitter committer(
            ControlNode control,
            PortolanConfig config,
            PlacementMetrics metrics,
            Lifecycle lifecycle) {
        PlanCommitter timed = metrics.timing(control.committer());
        return config.telemetry()
                .traces()
                .map(collector ->
                        lifecycle
                                .add("traces", PlacementTraces.to(collector, config.node().name()))
                                .tracing(timed))
                .orElse(timed);
    }

    private static DnsServer dns(
            PortolanConfig.Dns dns,
            ResourceStore store,
            PrometheusMeterRegistry registry,
            Surroundings around)
            throws IOException {
        Corefile corefile =
                dns.corefile().isPresent() ? Corefile.read(dns.corefile().get()) : builtIn(dns);
        return DnsServer.start(
                new DnsOptions(
                        DnsOptions.DEFAULT.dnsPort(),
                        "",
                        dns.near().map(ClusterName::new),
                        UdpSettings.of(
                                dns.udp().cookies(),
                                dns.udp().cookieSecretFile(),
                                dns.udp().repliesPerSecond()),
                        new SlowStart(dns.slowStart())),
                corefile,
                CatalogObjects.in(store),
                new FollowedClusters(around::vertx, registry),
                registry,
                around.clock(),
                around.random());
    }

    /**
 * Returns true if the node is the leader or has received state from one.
 */
    private static boolean isReady(ControlNode control) {
        return control.leadership().leading().isPresent()
                || control.state().revision().isAfter(Revision.ZERO);
    }

    private static Corefile builtIn(PortolanConfig.Dns dns) {
        return new BuiltInCorefile(dns.listen(), dns.health(), dns.ready(), dns.metrics())
                .corefile(dns.globalZones());
    }
}
