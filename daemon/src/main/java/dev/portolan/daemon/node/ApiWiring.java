package dev.portolan.daemon.node;

import dev.portolan.api.ApiServer;
import dev.portolan.api.ApiServerOptions;
import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.ProtocolMount;
import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.console.ConsoleServer;
import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.UserLimits;
import dev.portolan.api.grpc.GrpcApiServer;
import dev.portolan.api.grpc.PlacementJsonRoutes;
import dev.portolan.api.grpc.StoreBackedPlacementOperations;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.kube.view.FederatedView;
import dev.portolan.api.listener.EndpointSecurity;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ViewKinds;
import dev.portolan.api.security.ServiceAccountTokens;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.compat.kubefed.sync.KubeFedAdmission;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.diff.DiffRoute;
import dev.portolan.dns.DnsServer;
import dev.portolan.integrations.alerts.AlertWebhook;
import dev.portolan.integrations.images.ImageAdmission;
import dev.portolan.integrations.prometheus.TrendRoute;
import dev.portolan.members.pull.AgentEndpoint;
import dev.portolan.members.pull.AgentRegistry;
import dev.portolan.members.pull.PullProtocol;
import dev.portolan.members.view.ConversionWebhookProxy;
import dev.portolan.members.view.MemberLink;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.template.PlaceableObjects;
import dev.portolan.propagation.diff.TemplateDryRun;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.loop.whatif.DecisionReplayer;
import dev.portolan.scheduler.loop.whatif.SimulatedWhatIf;
import dev.portolan.telemetry.AdmissionMetrics;
import dev.portolan.xds.XdsServer;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The wiring of a node's Kubernetes API, gRPC API and web console, which share security, admission
 * and flow control.
 */
final class ApiWiring {
    private final PortolanConfig config;
    private final PortolanNode.Environment environment;
    private final NodeCore core;
    private final ComponentLifecycle lifecycle;
    private final ResourceStore store;
    private final InstantSource clock;
    private final EndpointSecurity security;
    private final FlowControl flowControl;
    private final KindCatalog kinds;
    private final List<AdmissionCheck> admissions;
    private final DynamicAdmission dynamicAdmission;
    private final SimulatedWhatIf whatIf;
    private final StoreBackedPlacementOperations placements;

    /**
     * @param lifecycle gets everything that this class starts
     */
    ApiWiring(
            PortolanConfig config,
            PortolanNode.Environment environment,
            NodeCore core,
            ComponentLifecycle lifecycle)
            throws IOException {
        this.config = config;
        this.environment = environment;
        this.core = core;
        this.lifecycle = lifecycle;
        store = core.control().store();
        clock = environment.clock();
        PrometheusMeterRegistry registry = core.telemetry().registry();
        security =
                SecurityWiring.start(config.security(), environment, registry, lifecycle)
                        .withClientCertificates((chain, user) ->
                                core.control()
                                        .certificateRefusal(chain.getFirst(), user)
                                        .or(() -> core.authority().refusal(chain)))
                        .withServiceAccounts(
                                new ServiceAccountTokens(
                                        core.authority(),
                                        store,
                                        clock,
                                        config.security().maxTokenLifetime()));
        PortolanConfig.Fairness fairness = config.fairness();
        flowControl =
                new FlowControl(
                        UserLimits.of(
                                fairness.cpuPercent(), fairness.cpuBurst(), fairness.watches()));
        kinds =
                new KindCatalog(
                        KindRegistry.federation().withKinds(ViewKinds.served()),
                        store,
                        new ConversionWebhookProxy(core.loops()::link));
        admissions =
                Stream.concat(
                                FederationAdmission.checks(kinds, store, core.control()::state)
                                        .stream(),
                                Stream.of(new RevocationAdmission(core.control())))
                        .toList();
        dynamicAdmission =
                new DynamicAdmission(
                        store,
                        kinds,
                        new AdmissionMetrics(registry),
                        new ImageAdmission(store, kinds, clock));
        whatIf = new SimulatedWhatIf(Scheduler.standard(), core.control()::state, clock);
        placements =
                new StoreBackedPlacementOperations(
                        store,
                        core.placement(),
                        new DecisionReplayer(Scheduler.standard(), core.control()::state),
                        whatIf,
                        core.moves(),
                        verbsOver(core.clientStore()),
                        kinds,
                        clock);
    }

    /** Starts the Kubernetes API, and the controllers that write through it. */
    ApiServer startKubernetesApi(DnsServer dns) {
        ApiServerOptions options =
                ApiServerOptions.of(
                                "portolan",
                                core.telemetry()
                                        .observed("kubernetes", endpoint(config.api().listen())))
                        .withAdmissions(admissions)
                        .withGarbageCollection()
                        .withInterceptor(startFederatedView())
                        .withTranslations(KubeFedAdmission::new)
                        .withControllerFailure(
                                core.telemetry().controllerPorts().liveness()::failure)
                        .withAddedRoutes(PlacementJsonRoutes.of(placements))
                        .withAddedRoutes(
                                List.of(
                                        diffRoute(),
                                        ServiceRoutesQuery.of(store),
                                        TrendRoute.of(store, clock),
                                        AlertWebhook.of(store, core.telemetry().events(), clock),
                                        DnsLookupRoute.of(
                                                dns,
                                                store,
                                                config.dns().near().map(ClusterName::new))))
                        .withRoute(
                                "/metrics",
                                _ -> ApiResponse.text(200, core.telemetry().registry().scrape()));
        var agents =
                new AgentEndpoint(
                        new AgentRegistry(store, core.authority()::issueAgent, clock),
                        core.loops()::tunnels);
        ApiServer api =
                lifecycle.add(
                        "api",
                        ApiServer.start(
                                environment.vertx(),
                                options,
                                core.clientStore(),
                                kinds,
                                dynamicAdmission,
                                clock,
                                environment.random(),
                                new ProtocolMount(PullProtocol.PREFIX, agents::handle)));
        core.loops().useApi(api.router(), kinds::current, verbsOver(store).copyAdmission());
        return api;
    }

    GrpcApiServer startGrpcApi() {
        return lifecycle.add(
                "grpc",
                GrpcApiServer.start(
                        environment.vertx(),
                        core.telemetry().observed("grpc", endpoint(config.grpc().listen())),
                        store,
                        placements,
                        core.control().cluster(),
                        core.control().upgrade(),
                        core.control().backupSource(),
                        core::isReady));
    }

    /** Starts the web console, unless {@code console.listen} is off. */
    Optional<ConsoleServer> startConsole(ApiServer api) {
        return config.console()
                .listen()
                .map(listen ->
                        lifecycle.add(
                                "console",
                                ConsoleServer.start(
                                        environment.vertx(), endpoint(listen), api.router())));
    }

    /** Starts the xDS server, unless {@code xds.listen} is off. */
    void startXds() {
        config.xds()
                .listen()
                .ifPresent(listen ->
                        lifecycle.add(
                                "xds",
                                XdsServer.start(
                                        environment.vertx(),
                                        endpoint(listen),
                                        core.telemetry().controllerPorts())));
    }

    private FederatedView startFederatedView() {
        MemberLink.Source links = core.loops()::link;
        return lifecycle.add(
                "view",
                new FederatedView(
                        core.clientStore(),
                        MemberLink.ports(links, new TemplateDryRun(links, store)),
                        object ->
                                PlaceableObjects.canBePlaced(object.key())
                                        && PlaceableObjects.isTemplate(object),
                        dynamicAdmission,
                        core.placement(),
                        clock,
                        environment.random()));
    }

    private NonResourceRoute diffRoute() {
        return new DiffRoute(
                        store,
                        core.control()::state,
                        core.control()::decrypt,
                        kinds,
                        this::verbsOver,
                        whatIf,
                        placements::withinSimulationLimit)
                .route();
    }

    private VerbDispatcher verbsOver(ResourceStore target) {
        return new VerbDispatcher(
                target,
                admissions,
                dynamicAdmission,
                KubeFedAdmission::new,
                false,
                clock,
                environment.random());
    }

    private ServingEndpoint endpoint(HostPort listen) {
        return SecurityWiring.endpoint(listen, config, core.authority(), security)
                .withFlowControl(flowControl);
    }
}
