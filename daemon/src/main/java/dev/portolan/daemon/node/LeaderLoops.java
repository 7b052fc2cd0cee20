package dev.portolan.daemon.node;

import com.google.common.base.Suppliers;
import com.google.common.base.Ticker;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.SystemObjectInitializer;
import dev.portolan.api.controller.ApiTemplateWriter;
import dev.portolan.api.controller.ScaleSubresourceClient;
import dev.portolan.api.kube.http.ApiHttpHandler;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.autoscaling.AutoscalingLoop;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.controller.Controller;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.integrations.prometheus.PrometheusMetricSource;
import dev.portolan.integrations.prometheus.PrometheusProbe;
import dev.portolan.members.FederationUid;
import dev.portolan.members.InventoryOptions;
import dev.portolan.members.pull.AgentTunnels;
import dev.portolan.members.view.MemberLink;
import dev.portolan.members.view.ResourceMetricsReader;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.metrics.MetricSource;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.rebalance.RebalancePreview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.propagation.runtime.MembersHost;
import dev.portolan.propagation.runtime.MembersRuntime;
import dev.portolan.replication.controller.BackupLocationController;
import dev.portolan.replication.controller.ReplicationControllers;
import dev.portolan.scheduler.loop.SchedulingLoopDriver;
import dev.portolan.telemetry.NodeTelemetry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * The control loops that act while this node is the leader. A background thread starts them once
 * the control cluster has a leader.
 */
final class LeaderLoops implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoops.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * The parts of the node that the loops work with.
     *
     * @param limitedStore the store under the storage quotas
     */
    record Ports(
            ControlNode control,
            ResourceStore limitedStore,
            NodeTelemetry telemetry,
            SchedulingLoopDriver placement,
            RebalancePreview moves,
            PortolanConfig config,
            RelayIdentity relayIdentity) {}

    private record Api(
            ApiHttpHandler.Router router, Supplier<KindRegistry> kinds, CopyAdmission copies) {}

    private final Ports ports;
    private final ControlNode control;
    private final NodeTelemetry telemetry;
    private final MetricSource metrics;
    private final PortolanNode.Environment environment;
    private final CompletableFuture<Api> startedApi = new CompletableFuture<>();
    private final Duration leaderTimeout;
    private final boolean retryForever;
    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final Thread thread = Thread.ofVirtual().name("federation-loops").unstarted(this::run);
    private volatile boolean closed;
    private volatile Optional<MembersRuntime> runningMembers = Optional.empty();

    /**
     * @param leaderTimeout the time to wait for a leader in one attempt
     * @param retryForever true to keep waiting after a timeout; if false, {@link #awaitStarted}
     *     fails
     */
    LeaderLoops(
            Ports ports,
            PortolanNode.Environment environment,
            Duration leaderTimeout,
            boolean retryForever) {
        this.ports = ports;
        control = ports.control();
        telemetry = ports.telemetry();
        metrics = new PrometheusMetricSource(control.store());
        this.environment = environment;
        this.leaderTimeout = leaderTimeout;
        this.retryForever = retryForever;
    }

    /** Starts the background thread and returns at once. */
    void start() {
        thread.start();
    }

    /** Supplies the API. Only the scheduler and the members runtime start before this call. */
    void useApi(ApiHttpHandler.Router router, Supplier<KindRegistry> kinds, CopyAdmission copies) {
        startedApi.complete(new Api(router, kinds, copies));
    }

    /**
     * Blocks until all loops have started or are closed. Rethrows the failure of a loop to start.
     *
     * @throws StoreException if no leader was reached in time
     */
    void awaitStarted() {
        try {
            started.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Returns the tunnels of members in pull mode; empty unless this node is the leader. */
    Optional<AgentTunnels> tunnels() {
        return runningMembers
                .map(MembersRuntime::tunnels)
                .filter(_ -> control.leadership().leaderTerm().isPresent());
    }

    /** Returns the means to reach a member for a user's request, on any node. */
    MemberLink link(ClusterName member) {
        return runningMembers
                .orElseThrow(() ->
                        MemberException.unreachable(
                                member,
                                "this control node connects to members only after it has reached a"
                                        + " leader"))
                .link(member);
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        startedApi.cancel(false);
        thread.interrupt();
        thread.join();
        lifecycle.close();
    }

    private void run() {
        try {
            FederationUid federation = initializeFederation();
            if (!retryForever) { // Only a new node does not retry. It has just received the state,
                // so check that it can decrypt the Secrets.
                control.requireSecretKeys();
            }
            ports.placement().start();
            var inventory =
                    new InventoryOptions(
                            Namespace.of(ports.config().inventory().namespace()),
                            ports.config().inventory().clusterSet(),
                            ports.config().inventory().accessProvider());
            MembersRuntime members =
                    lifecycle.add(
                            "members",
                            MembersRuntime.start(
                                    telemetry.controllerPorts(),
                                    ports.limitedStore(),
                                    telemetry.memberWrites(),
                                    new MembersRuntime.Extensions(
                                            this::denial,
                                            (type, object) ->
                                                    startedApi
                                                            .join()
                                                            .kinds()
                                                            .get()
                                                            .typeError(type, object),
                                            metrics,
                                            VaultWiring.secrets(ports.config()),
                                            MembersHost.LIVE),
                                    environment.timing().members().withInventory(inventory),
                                    federation,
                                    environment.clock()));
            members.tunnels()
                    .enableRelay(control.store(), control.leadership(), ports.relayIdentity());

            runningMembers = Optional.of(members);
            lifecycle.add(
                    "controllers",
                    ControllerRuntime.start(
                            telemetry.controllerPorts(),
                            controllers(members, startedApi.get(), federation)));
            started.complete(null);
        } catch (RuntimeException | InterruptedException | ExecutionException e) {
            if (closed) {
                started.complete(null);
            } else {
                started.completeExceptionally(e);
            }
        }
    }

    /** Waits for the API, which starts beside the members runtime. */
    private Optional<String> denial(Document template, Overrides overrides, MemberCluster member) {
        return startedApi.join().copies().denial(template, overrides, member);
    }

    private List<Controller<?>> controllers(
            MembersRuntime members, Api api, FederationUid federation) {
        ResourceStore store = control.store();
        EventSink events = telemetry.events();
        InstantSource clock = environment.clock();
        var volumes =
                new ReplicationControllers.Ports(
                        store,
                        control::state,
                        members.port(),
                        control.epochs(),
                        ports.placement(),
                        api.copies(),
                        events,
                        clock);
        List<Controller<?>> controllers = new ArrayList<>(members.controllers());
        controllers.addAll(
                new LeaderControllers(
                                volumes,
                                control.committer(),
                                ports.moves(),
                                api.router(),
                                api.kinds(),
                                environment.random(),
                                Ticker.systemTicker(),
                                Executors.newVirtualThreadPerTaskExecutor())
                        .create(environment.timing().replication(), ports.config().alerts()));
        controllers.add(
                BackupLocationController.of(
                        volumes,
                        new BackupLocationController.ControlCluster(
                                federation,
                                archive ->
                                        ControlArchive.write(
                                                ports.config(), control.backupSource(), archive),
                                ports.config().node().dataDir())));
        controllers.add(telemetry.controllerPorts().failures().controller(store, clock));
        controllers.add(autoscaling(members, api));
        controllers.add(members.takeOver(new ApiTemplateWriter(api.router(), api.kinds())));
        controllers.add(PrometheusProbe.of(store, clock));
        return controllers;
    }

    private Controller<ResourceKey> autoscaling(MembersRuntime members, Api api) {
        Duration period = environment.timing().members().autoscalingPeriod();
        return AutoscalingLoop.of(
                new AutoscalingLoop.Ports(
                        control.store(),
                        control.leadership(),
                        telemetry.events(),
                        new ScaleSubresourceClient(control.store(), api.router(), api.kinds()),
                        // The autoscalers of one period run together, and share one view.
                        Suppliers.memoizeWithExpiration(members::workloads, period.dividedBy(10)),
                        new ResourceMetricsReader(members::link, period.dividedBy(2))::read,
                        metrics,
                        environment.clock()),
                period);
    }

    /**
     * Waits for a leader, creates the system namespaces and default roles, and returns the
     * federation's UID.
     */
    private FederationUid initializeFederation() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + leaderTimeout.toNanos();
        while (true) {
            try {
                control.awaitReady(leaderTimeout);
                SystemObjectInitializer system =
                        new SystemObjectInitializer(
                                control.store(), environment.clock(), environment.random());
                system.ensureNamespaces(
                        List.of(
                                "default",
                                Namespace.SYSTEM.name(),
                                "kube-system",
                                "kube-public",
                                "kube-node-lease"));
                system.ensureRoles(KindRegistry.federation());
                return federationUid(control.store());
            } catch (StoreException e) {
                if (closed || (!retryForever && System.nanoTime() - deadlineNanos >= 0)) {
                    throw e;
                }
                LOG.warn(
                        "event=awaiting-leader node={} serves=\"local state\" cause=\"{}\"",
                        control.options().nodeId(),
                        e.getMessage());
            }
            Thread.sleep(RETRY_DELAY);
        }
    }

    /**
     * Returns the federation's identity, which is the UID of the namespace {@code portolan-system}.
     */
    private static FederationUid federationUid(ResourceStore store) {
        return store.get(
                        ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name()),
                        ReadConsistency.LINEARIZABLE)
                .map(namespace -> new FederationUid(namespace.content().uid()))
                .orElseThrow(() ->
                        new IllegalStateException(
                                "namespace " + Namespace.SYSTEM + " has been deleted"));
    }
}
