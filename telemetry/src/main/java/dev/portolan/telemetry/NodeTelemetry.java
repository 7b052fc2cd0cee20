package dev.portolan.telemetry;

import dev.portolan.api.listener.EndpointSecurity;
import dev.portolan.api.listener.RequestTracer;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.InterceptedStore;
import dev.portolan.controller.ControllerFailures;
import dev.portolan.controller.ControllerLiveness;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.propagation.apply.MemberWriteObserver;

import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The metrics and traces of one control node, which it collects by decorating the interfaces
 * between modules. Without {@code telemetry.traces} and {@code telemetry.history}, no tracing
 * decorator is installed. docs/reference/metrics.md lists the metrics. Thread-safe.
 */
public final class NodeTelemetry implements AutoCloseable {
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final PlacementMetrics placement = new PlacementMetrics(registry);
    private final ControllerLiveness liveness = new ControllerLiveness();
    private final ControllerFailures failures = new ControllerFailures();
    private final ControlNode control;
    private final Optional<NodeTraces> traces;
    private final MemberWriteMetrics memberWrites;
    private final ControlMetrics controlMetrics;

    /** Registers the metrics, and starts the quorum probe and the export of spans. */
    public NodeTelemetry(PortolanConfig config, ControlNode control, InstantSource clock) {
        this.control = control;
        this.traces =
                Optional.of(config.telemetry())
                        .filter(settings -> settings.traces().isPresent() || settings.history())
                        .map(settings ->
                                new NodeTraces(
                                        settings,
                                        config.node().name(),
                                        new TraceHandoff(control.store(), control::state, clock)));
        this.memberWrites =
                new MemberWriteMetrics(
                        registry, traces.isPresent() ? traces.get() : MemberWriteObserver.NONE);
        this.controlMetrics =
                ControlMetrics.start(
                        registry,
                        control,
                        clock,
                        () -> memberWrites.retainMembers(control.state()));
        registry.getPrometheusRegistry()
                .register(new StorageMetrics(control::state, config.storage()));
        registry.getPrometheusRegistry()
                .register(new FederationMetrics(controlMetrics::currentState, clock));
        CertificateMetrics.register(registry, config);
        registerJvmMetrics();
    }

    private void registerJvmMetrics() {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        // Not JvmGcMetrics: with a Corefile's runtime_metrics, it would count each pause twice.
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            FunctionTimer.builder(
                            "jvm.gc.collection",
                            collector,
                            GarbageCollectorMXBean::getCollectionCount,
                            GarbageCollectorMXBean::getCollectionTime,
                            TimeUnit.MILLISECONDS)
                    .description("Time spent in a garbage collector.")
                    .tag("gc", collector.getName())
                    .register(registry);
        }
    }

    public PrometheusMeterRegistry registry() {
        return registry;
    }

    /** Returns the node's store for API clients, whose writes are timed and traced. */
    public ResourceStore clientStore() {
        ResourceStore store =
                traces.isPresent() ? traces.get().traced(control.store()) : control.store();
        Timer timer =
                LatencyTimers.builder(
                                "portolan.store.write",
                                "Time to commit a client's write to a quorum.")
                        .register(registry);
        return new InterceptedStore(
                store,
                transaction -> {
                    Timer.Sample sample = Timer.start(registry);
                    try {
                        return store.write(transaction);
                    } finally {
                        sample.stop(timer);
                    }
                });
    }

    /** Returns the node's committer, timed and traced. */
    public PlanCommitter committer() {
        PlanCommitter timed = placement.timed(control.committer());
        return traces.isPresent() ? traces.get().traced(timed) : timed;
    }

    /** Returns the node's event sink, counted. */
    public EventSink events() {
        return placement.counted(
                traces.isPresent() ? traces.get().logged(control.events()) : control.events());
    }

    /** Wraps a scheduler to time its decisions. */
    public PlacementDecider timed(PlacementDecider decider) {
        return placement.timed(decider);
    }

    /** Returns the ports under which controllers run and are measured. */
    public ControllerRuntime.Ports controllerPorts() {
        return new ControllerRuntime.Ports(
                control.store(), control.leadership(), events(), registry, liveness, failures);
    }

    public MemberWriteObserver memberWrites() {
        return memberWrites;
    }

    /** Returns an endpoint whose requests are traced, and counted under the label {@code api}. */
    public ServingEndpoint observed(String api, ServingEndpoint endpoint) {
        EndpointSecurity security = endpoint.security();
        return endpoint.withSecurity(
                        security.withAudit(new RequestMetrics(registry, api, security.audit())))
                .withTracer(traces.isPresent() ? traces.get() : RequestTracer.NONE);
    }

    @Override
    public void close() {
        controlMetrics.close();
        traces.ifPresent(NodeTraces::close);
    }
}
