package dev.portolan.chaos.federation;

import com.google.common.util.concurrent.MoreExecutors;

import dev.portolan.api.SystemObjectInitializer;
import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.controller.ApiTemplateWriter;
import dev.portolan.api.controller.ScaleSubresourceClient;
import dev.portolan.api.history.RolloutHistoryStore;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.autoscaling.AutoscalingLoop;
import dev.portolan.compat.kubefed.sync.KubeFedAdmission;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.store.CommandProposer;
import dev.portolan.control.store.ReplicatedCoordinator;
import dev.portolan.control.store.ReplicatedStore;
import dev.portolan.control.store.StateMachineReplica;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.watch.LocalState;
import dev.portolan.controller.Controller;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.daemon.node.FederationAdmission;
import dev.portolan.daemon.node.LeaderControllers;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ExternalSecretSource;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.metrics.MetricSource;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.runtime.MembersHost;
import dev.portolan.propagation.runtime.MembersRuntime;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.controller.ReplicationControllers;
import dev.portolan.scheduler.loop.rebalancing.RebalancePlanner;
import dev.portolan.scheduler.rebalance.Rebalancer;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * A control node that leads for one term, wired like the daemon: the state machine, the API, the
 * scheduler and the controllers.
 */
final class VirtualLeader implements ControlEndpoint {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    final VirtualApi api;
    final KindCatalog kinds;

    private final LocalState local;
    private final VirtualLog log;
    private final VirtualClients clients;
    private final VirtualTimeDriver.Replay replay;
    private final List<VirtualTimeDriver> drivers = new ArrayList<>();

    /** Starts to lead in the term after that of {@code state}. */
    VirtualLeader(
            FederationState state,
            VirtualClients clients,
            EventSink events,
            SchedulingFaults faults,
            FederationClock clock,
            long seed) {
        this.clients = clients;
        var random = new Random(seed);
        local = new LocalState(state);
        // The log never asks for a snapshot.
        var replica = new StateMachineReplica(local, null);
        log = new VirtualLog(replica, new Term(state.term().value() + 1), faults);
        var proposer = new CommandProposer(log, replica, "node", TIMEOUT);
        var store = new ReplicatedStore(log, local, proposer, TIMEOUT);
        var coordinator = new ReplicatedCoordinator(store, proposer);
        // Like Raft, begin the term with an entry.
        var _ = proposer.propose(new StoreCommand.OpenSession("election"));
        replay =
                new VirtualTimeDriver.Replay(
                        revision -> state().changesAfter(revision).orElseThrow(),
                        Comparator.comparingLong(key ->
                                new SplittableRandom(seed + key.toString().hashCode()).nextLong()));

        new SystemObjectInitializer(store, clock, random)
                .ensureNamespaces(List.of("default", Namespace.SYSTEM.name()));
        var federation =
                new FederationUid(
                        state().get(
                                        ResourceKey.of(
                                                ResourceType.NAMESPACES, Namespace.SYSTEM.name()))
                                .orElseThrow()
                                .content()
                                .uid());
        kinds = new KindCatalog(KindRegistry.federation(), store);
        var clientStore = new RolloutHistoryStore(store);
        var verbs =
                new VerbDispatcher(
                        clientStore,
                        FederationAdmission.checks(kinds, store, this::state),
                        new DynamicAdmission(store, kinds),
                        KubeFedAdmission::new,
                        true,
                        clock,
                        random);
        api = new VirtualApi(clientStore, kinds, verbs, List.of(), clock);

        var ports = new ControllerRuntime.Ports(store, log.leadership(), events);
        var scheduler = new VirtualScheduler(ports, this::state, coordinator, faults, clock);
        start(
                ports,
                List.of(
                        scheduler.controller(),
                        api.crdController(),
                        ports.failures().controller(store, clock)));
        var host =
                new MembersHost(_ -> clients, this::start, clock, new Random(seed), Runnable::run);
        MembersRuntime members =
                MembersRuntime.start(
                        ports,
                        store,
                        MemberWriteObserver.NONE,
                        new MembersRuntime.Extensions(
                                verbs.copyAdmission(),
                                (type, object) -> kinds.current().typeError(type, object),
                                MetricSource.NONE,
                                ExternalSecretSource.NONE,
                                host),
                        MembersOptions.DEFAULTS,
                        federation,
                        clock);
        start(ports, members.controllers());
        start(
                ports,
                List.of(
                        members.takeOver(new ApiTemplateWriter(api.router(), kinds::current)),
                        AutoscalingLoop.of(
                                new AutoscalingLoop.Ports(
                                        store,
                                        log.leadership(),
                                        events,
                                        new ScaleSubresourceClient(
                                                store, api.router(), kinds::current),
                                        members::workloads,
                                        clients::readUsage,
                                        MetricSource.NONE,
                                        clock),
                                MembersOptions.DEFAULTS.autoscalingPeriod())));
        var volumes =
                new ReplicationControllers.Ports(
                        store,
                        this::state,
                        members.port(),
                        coordinator,
                        scheduler,
                        verbs.copyAdmission(),
                        events,
                        clock);
        var moves = new RebalancePlanner(Rebalancer.standard(), this::state, clock);
        start(
                ports,
                new LeaderControllers(
                                volumes,
                                coordinator,
                                moves,
                                api.router(),
                                kinds::current,
                                random,
                                clock,
                                MoreExecutors.newDirectExecutorService())
                        .create(ReplicationOptions.DEFAULTS, PortolanConfig.Alerts.DEFAULTS));
    }

    private ResourceStore.Subscription start(
            ControllerRuntime.Ports ports, List<Controller<?>> controllers) {
        var driver = new VirtualTimeDriver(ports, controllers, replay);
        drivers.add(driver);
        return driver::stop;
    }

    FederationState state() {
        return local.state();
    }

    @Override
    public Optional<StoredObject> get(ResourceKey key) {
        return state().get(key);
    }

    @Override
    public List<StoredObject> list(ResourceType type, Namespace namespace) {
        return state().list(type, namespace);
    }

    @Override
    public List<ResourceType> types() {
        return state().types();
    }

    @Override
    public String pathOf(ResourceKey key) {
        return kinds.byType(key.type()).orElseThrow().pathOf(key);
    }

    @Override
    public ApiResponse.Buffered send(String method, URI uri, String contentType, String body) {
        return api.send(method, uri, "", contentType, body);
    }

    ControlState control() {
        return ControlState.of(state().get(ControlState.KEY));
    }

    void step() {
        drivers.forEach(driver -> driver.skip(FederationClock.STEP));
        clients.step();
        drivers.forEach(driver -> driver.advance(Duration.ZERO));
    }

    /** Makes the controllers' timers due, as if that much time had passed. */
    void skip(Duration duration) {
        drivers.forEach(driver -> driver.skip(duration));
    }

    void loseQuorum() {
        log.close();
    }
}
