package dev.portolan.daemon.node;

import dev.portolan.api.ApiServer;
import dev.portolan.api.ApiServerOptions;
import dev.portolan.api.ProtocolMount;
import dev.portolan.api.admission.AdmissionCheck;
import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.console.ConsoleServer;
import dev.portolan.api.controller.ApiControllers;
import dev.portolan.api.controller.ScaleSubresourceClient;
import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.UserLimits;
import dev.portolan.api.grpc.GrpcApiServer;
import dev.portolan.api.grpc.GrpcPluginClient;
import dev.portolan.api.grpc.PlacementJsonRoutes;
import dev.portolan.api.grpc.StoreBackedPlacementOperations;
import dev.portolan.api.history.RolloutHistoryStore;
import dev.portolan.api.kube.protocol.ApiResponse;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.kube.view.FederatedView;
import dev.portolan.api.listener.EndpointSecurity;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ViewKinds;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.ServiceAccountTokens;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.QuotaEnforcer;
import dev.portolan.controller.Controller;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.daemon.diff.DiffRoute;
import dev.portolan.daemon.telemetry.AdmissionMetrics;
import dev.portolan.daemon.telemetry.NodeTelemetry;
import dev.portolan.dns.DnsServer;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.pull.AgentEndpoint;
import dev.portolan.members.pull.AgentRegistry;
import dev.portolan.members.pull.PullProtocol;
import dev.portolan.members.view.MemberLink;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.loop.SchedulingLoopDriver;
import dev.portolan.scheduler.loop.rebalancing.RebalancePlanner;
import dev.portolan.scheduler.loop.whatif.DecisionReplayer;
import dev.portolan.scheduler.loop.whatif.SimulatedWhatIf;
import dev.portolan.scheduler.loop.workload.PlaceableObjects;
import dev.portolan.scheduler.rebalance.Rebalancer;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Vertx;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A running control node: the replicated store, the leader's loops, the DNS server, the Kubernetes
 * API and the gRPC API. This is the composition root that wires all modules together. {@link
 * #close} stops the components in reverse order.
 */
public final class PortolanNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PortolanNode.class);

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    /** The time for an operator to add a joining node, and for that node to receive the state. */
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(15);

    private final ComponentLifecycle lifecycle;
    private final CertificateAuthority authority;
    private final ControlNode control;
    private final ApiServer api;
    private final GrpcApiServer grpc;
    private final Optional<ConsoleServer> console;
    private final DnsServer dns;
    private final LeaderLoops loops;

    private PortolanNode(
            ComponentLifecycle lifecycle,
            CertificateAuthority authority,
            ControlNode control,
            ApiServer api,
            GrpcApiServer grpc,
            Optional<ConsoleServer> console,
            DnsServer dns,
            LeaderLoops loops) {
        this.lifecycle = lifecycle;
        this.authority = authority;
        this.control = control;
        this.api = api;
        this.grpc = grpc;
        this.console = console;
        this.dns = dns;
        this.loops = loops;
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
            return start(config, environment, lifecycle);
        } catch (IOException | RuntimeException e) {
            lifecycle.close();
            throw e;
        }
    }

    private static PortolanNode start(
            PortolanConfig config, Environment environment, ComponentLifecycle lifecycle)
            throws IOException {
        InstantSource clock = environment.clock();
        DataDirectory.check(config);
        CertificateAuthority authority = PkiDirectory.loadOrCreate(config, clock);
        ControlNode control =
                lifecycle.add(
                        "control",
                        ControlNode.start(ControlWiring.options(config, authority, clock)));
        boolean hasStoredState = control.awaitLocalRecovery(READY_TIMEOUT);
        control.requireSecretKeys();
        DataDirectory.record(config);
        ResourceStore store = control.store();
        NodeTelemetry telemetry =
                lifecycle.add("telemetry", new NodeTelemetry(config, control, clock));
        PrometheusMeterRegistry registry = telemetry.registry();
        QuotaEnforcer quota =
                StorageQuotas.enforce(config.storage(), control, telemetry.clientStore());
        ResourceStore clientStore = new RolloutHistoryStore(quota.limitedStore());
        SchedulingLoopDriver placementDriver =
                lifecycle.add(
                        "placement",
                        new SchedulingLoopDriver(
                                store,
                                quota.limiting(telemetry.committer()),
                                control.leadership(),
                                telemetry.events(),
                                telemetry.timed(Scheduler.standard()),
                                lifecycle.add("plugins", new GrpcPluginClient()),
                                clock));
        RebalancePlanner moves = new RebalancePlanner(Rebalancer.standard(), control::state, clock);
        LeaderLoops loops =
                lifecycle.add(
                        "loops",
                        LeaderLoops.start(
                                control,
                                quota.limitedStore(),
                                telemetry,
                                placementDriver,
                                moves,
                                environment,
                                config.inventory(),
                                new RelayIdentity(authority),
                                leaderTimeout(control),
                                hasStoredState));
        DnsServer dns =
                lifecycle.add("dns", DnsWiring.start(config.dns(), store, registry, environment));
        EndpointSecurity security =
                SecurityWiring.start(config.security(), environment, registry, lifecycle)
                        .withServiceAccounts(new ServiceAccountTokens(authority, store, clock));
        KindCatalog kinds =
                new KindCatalog(KindRegistry.federation().withKinds(ViewKinds.served()), store);
        List<AdmissionCheck> admissions = DnsNameAdmission.afterBuiltIns(kinds, store);
        var dynamicAdmission = new DynamicAdmission(store, kinds, new AdmissionMetrics(registry));
        PortolanConfig.Fairness fairness = config.fairness();
        var flowControl =
                new FlowControl(
                        UserLimits.of(
                                fairness.cpuPercent(), fairness.cpuBurst(), fairness.watches()));
        var whatIf = new SimulatedWhatIf(Scheduler.standard(), control::state, clock);
        Function<ResourceStore, VerbDispatcher> verbs =
                target ->
                        new VerbDispatcher(
                                target,
                                admissions,
                                dynamicAdmission,
                                false,
                                clock,
                                environment.random());
        var placements =
                new StoreBackedPlacementOperations(
                        store,
                        placementDriver,
                        new DecisionReplayer(Scheduler.standard(), control::state),
                        whatIf,
                        moves,
                        verbs.apply(clientStore),
                        kinds,
                        clock);
        FederatedView view =
                lifecycle.add(
                        "view",
                        new FederatedView(
                                clientStore,
                                MemberLink.ports(loops::link, store),
                                object ->
                                        PlaceableObjects.canBePlaced(object.key())
                                                && PlaceableObjects.isTemplate(object),
                                dynamicAdmission,
                                placementDriver,
                                clock,
                                environment.random()));
        Function<HostPort, ServingEndpoint> endpoints =
                listen -> SecurityWiring.endpoint(listen, config, authority, security);
        ApiServerOptions options =
                ApiServerOptions.of(
                                "portolan",
                                telemetry
                                        .observed(
                                                "kubernetes",
                                                endpoints.apply(config.api().listen()))
                                        .withFlowControl(flowControl))
                        .withAdmissions(admissions)
                        .withGarbageCollection()
                        .withInterceptor(view)
                        .withRoutes(PlacementJsonRoutes.of(placements))
                        .withRoutes(
                                List.of(
                                        new DiffRoute(
                                                        store,
                                                        control::state,
                                                        control::decrypt,
                                                        kinds,
                                                        verbs,
                                                        whatIf,
                                                        placements::withinSimulationLimit)
                                                .route(),
                                        DnsLookupRoute.of(
                                                dns,
                                                store,
                                                config.dns().near().map(ClusterName::new))))
                        .withRoute("/metrics", request -> ApiResponse.text(200, registry.scrape()));
        var agents =
                new AgentEndpoint(
                        new AgentRegistry(store, authority::issueAgent, clock), loops::tunnels);
        ApiServer api =
                lifecycle.add(
                        "api",
                        ApiServer.start(
                                environment.vertx(),
                                options,
                                clientStore,
                                kinds,
                                dynamicAdmission,
                                clock,
                                environment.random(),
                                new ProtocolMount(PullProtocol.PREFIX, agents::handle)));
        List<Controller<?>> controllers =
                new ArrayList<>(
                        ApiControllers.of(
                                store,
                                api.router(),
                                kinds::current,
                                telemetry.events(),
                                clock,
                                environment.random()));
        controllers.add(
                loops.autoscaling(new ScaleSubresourceClient(store, api.router(), kinds::current)));
        lifecycle.add(
                "api-controllers",
                ControllerRuntime.start(telemetry.controllerPorts(), controllers));
        GrpcApiServer grpc =
                lifecycle.add(
                        "grpc",
                        GrpcApiServer.start(
                                environment.vertx(),
                                telemetry
                                        .observed("grpc", endpoints.apply(config.grpc().listen()))
                                        .withFlowControl(flowControl),
                                store,
                                placements,
                                control.cluster(),
                                control.backupSource(),
                                () -> isReady(control)));
        Optional<ConsoleServer> console =
                config.console()
                        .listen()
                        .map(listen ->
                                lifecycle.add(
                                        "console",
                                        ConsoleServer.start(
                                                environment.vertx(),
                                                endpoints
                                                        .apply(listen)
                                                        .withFlowControl(flowControl),
                                                api.router())));
        if (!hasStoredState) {
            loops.awaitStarted();
        }
        return new PortolanNode(lifecycle, authority, control, api, grpc, console, dns, loops);
    }

    /**
     * Blocks until the leader's loops have started, which needs a quorum, or until the node is
     * closed. If this throws, close the node: it could otherwise lead without its loops.
     */
    public void awaitLeaderLoops() {
        loops.awaitStarted();
    }

    public ControlNode control() {
        return control;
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
        return authority;
    }

    @Override
    public void close() {
        lifecycle.close();
    }

    /**
     * Returns the time to wait for a leader. A joining node waits longer, because an operator has
     * to add it.
     */
    private static Duration leaderTimeout(ControlNode control) {
        if (!control.options().join()) {
            return READY_TIMEOUT;
        }
        LOG.info(
                "event=awaiting-cluster node={} hint=\"if this node is new, run: portolan nodes add"
                        + " NAME=HOST:PORT\"",
                control.options().nodeId());
        return JOIN_TIMEOUT;
    }

    /** Returns true if the node is the leader or has received state from one. */
    private static boolean isReady(ControlNode control) {
        return control.leadership().leaderTerm().isPresent()
                || control.state().revision().isAfter(Revision.ZERO);
    }
}
