package dev.portolan.autoscaling;

import static dev.portolan.controller.Controller.Concurrency.PER_NAMESPACE;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.autoscale.MemberWorkloads;
import dev.portolan.model.autoscale.ScaleClient;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.view.ResourceMetricsSource;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The leader's loop for HorizontalPodAutoscalers and ScalingSchedules. Once such an object exists,
 * it runs one pass in each period. Each term starts without history.
 */
public final class AutoscalingLoop implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(AutoscalingLoop.class);

    /** The key that stands for all autoscalers, which share one reading of the members' usage. */
    private static final ResourceKey ALL_AUTOSCALERS =
            ResourceKey.of(ResourceType.AUTOSCALERS, "*");

    /**
     * The collaborators of the loop.
     *
     * @param members supplies the workloads of the members that are Ready
     * @param metrics the members' usage; must not cache it for a whole period
     */
    public record Ports(
            ResourceStore store,
            Leadership leadership,
            EventSink events,
            ScaleClient scales,
            Supplier<Map<ClusterName, MemberWorkloads>> members,
            ResourceMetricsSource metrics,
            InstantSource clock) {}

    private final Ports ports;
    private final Duration period;
    private final SkippedObjectReporter skipped;
    private final Map<String, AutoscalerReconciler> reconcilers = new ConcurrentHashMap<>();
    private final Term term;

    private AutoscalingLoop(Ports ports, Duration period, Term term) {
        this.ports = ports;
        this.period = period;
        this.term = term;
        skipped =
                new SkippedObjectReporter(
                        ports.events(),
                        (key, cause) -> LOG.warn("event=set-aside object=\"{}\"", key, cause));
    }

    /**
     * Returns the controller. Its first pass waits for one period, so that the informer caches can
     * fill.
     */
    public static Controller<ResourceKey> of(Ports ports, Duration period) {
        return Controller.of(
                        "autoscaling",
                        PER_NAMESPACE,
                        term -> new AutoscalingLoop(ports, period, term))
                .withBatchDelay(period)
                .withMaxBackoff(period);
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.AUTOSCALERS, ResourceType.SCALING_SCHEDULES);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        enqueue.accept(ALL_AUTOSCALERS);
    }

    @Override
    public ReconcileResult reconcile(ResourceKey allAutoscalers) throws InterruptedException {
        return ReconcileResult.write(
                        new AutoscalingPass(ports, reconcilers, skipped).run(term, period))
                .againAfter(period);
    }
}
