package dev.portolan.autoscaling;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.controller.Controller;
import dev.portolan.controller.Informer;
import dev.portolan.controller.Listeners;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.autoscale.MemberWorkloads;
import dev.portolan.model.autoscale.ScaleClient;
import dev.portolan.model.autoscale.ScaleTarget;
import dev.portolan.model.autoscale.ScalingSchedule;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.metrics.MetricSource;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.view.ResourceMetricsSource.MemberUsage;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The reconciler of HorizontalPodAutoscalers and ScalingSchedules. It runs each object once in a
 * period. An autoscaler waits only for its queries and the members that run its target, and holds
 * no worker meanwhile. Each term starts without history.
 */
public final class AutoscalingLoop implements Reconciler<ResourceKey> {
    private static final Controller.Concurrency WORKERS = new Controller.Concurrency(32, 4);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** Bounds the message of an ambiguous target. */
    private static final int MAX_NAMED_RIVALS = 5;

    /**
     * The collaborators of the loop.
     *
     * @param members supplies the workloads of the members that are Ready
     * @param metrics starts to read a member's usage, or returns a read of the last half period
     */
    public record Ports(
            ResourceStore store,
            Leadership leadership,
            EventSink events,
            ScaleClient scales,
            Supplier<Map<ClusterName, MemberWorkloads>> members,
            Function<ClusterName, CompletableFuture<MemberUsage>> metrics,
            MetricSource queries,
            InstantSource clock) {}

    private final Ports ports;
    private final Duration period;
    private final ScaleWriter writer;
    private final Listeners<ResourceKey> measured = new Listeners<>();
    private final Map<ResourceKey, Revision> creations = new ConcurrentHashMap<>();
    private final Map<ResourceKey, AutoscalerReconciler> reconcilers = new ConcurrentHashMap<>();

    /** The autoscalers that wait for the members' usage. */
    private final Map<ResourceKey, FleetUsage> waiting = new ConcurrentHashMap<>();

    private final Informer<StoredObject> live =
            new Informer<>(object -> Optional.of(object).filter(AutoscalingLoop::isLive));
    private final Informer<StoredObject>.Index<String> byTarget =
            live.indexBy(AutoscalingLoop::targetOf);

    private AutoscalingLoop(Ports ports, Duration period, Term term) {
        this.ports = ports;
        this.period = period;
        writer = new ScaleWriter(ports, term);
    }

    public static Controller<ResourceKey> of(Ports ports, Duration period) {
        return Controller.of(
                        "autoscaling", WORKERS, term -> new AutoscalingLoop(ports, period, term))
                .withMaxBackoff(period);
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.AUTOSCALERS, ResourceType.SCALING_SCHEDULES);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        live.observe(event);
        if (event.type() == WatchEvent.Type.ADDED) {
            enqueue.accept(event.object().key());
        }
    }

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        return List.of(measured.add(enqueue));
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        FleetUsage awaited = waiting.remove(key);
        StoredObject object = find(key).orElse(null);
        if (object == null) {
            creations.remove(key);
            reconcilers.remove(key);
            return ReconcileResult.DONE;
        }
        if (!object.created().equals(creations.put(key, object.created()))) {
            // The informer caches of a new term must fill, and a new object's target may follow it.
            reconcilers.remove(key);
            return ReconcileResult.after(period);
        }
        Instant now = ports.clock().instant();
        // The index may not have the object's new target yet.
        List<String> rivals =
                Stream.concat(withTarget(targetOf(object)).stream(), Stream.of(key))
                        .distinct()
                        .limit(MAX_NAMED_RIVALS)
                        .map(rival -> rival.namespace() + "/" + rival.name())
                        .toList();
        if (key.type().equals(ResourceType.SCALING_SCHEDULES)) {
            return finish(
                    object, new ScheduleReconciler(ports, writer, now).reconcile(object, rivals));
        }
        FleetUsage fleet = awaited == null ? FleetUsage.read(ports, object) : awaited;
        if (awaited == null && !fleet.completion().isDone()) {
            waiting.put(key, fleet);
            var _ = fleet.completion().whenComplete((_, _) -> resume(key, fleet));
            return ReconcileResult.after(READ_TIMEOUT);
        }
        var input =
                new AutoscalerReconciler.Input(
                        object, rivals, scheduledRules(key, now), fleet, writer, now);
        AutoscalerReconciler reconciler =
                reconcilers.computeIfAbsent(key, _ -> new AutoscalerReconciler(ports, now));
        return finish(object, reconciler.reconcile(input));
    }

    private void resume(ResourceKey autoscaler, FleetUsage fleet) {
        if (fleet.equals(waiting.get(autoscaler))) {
            measured.publish(autoscaler);
        }
    }

    /** All objects run at the multiples of the period, so they share one read of each member. */
    private ReconcileResult finish(StoredObject object, Optional<ObjectNode> status) {
        long half = period.toMillis() / 2;
        long late = (ports.clock().millis() + half) % period.toMillis() - half;
        Optional<Write> write =
                status.filter(_ -> writer.isLeader())
                        .map(next -> object.content().edit(root -> root.set("status", next)))
                        .map(content -> Write.replace(object, content));
        return ReconcileResult.write(write.stream().toList()).againAfter(period.minusMillis(late));
    }

    private List<ScalingSchedule.Rule> scheduledRules(ResourceKey autoscaler, Instant now) {
        var target = ScaleTarget.autoscaler(autoscaler.name());
        List<ResourceKey> schedules =
                withTarget(
                        indexKey(ResourceType.SCALING_SCHEDULES, autoscaler.namespace(), target));
        try {
            return schedules.stream()
                    .filter(_ -> schedules.size() == 1)
                    .flatMap(key -> find(key).stream())
                    .flatMap(found -> ScalingSchedule.read(found.content()).activeAt(now).stream())
                    .map(ScalingSchedule.Occurrence::rule)
                    .toList();
        } catch (DocumentException e) {
            return List.of(); // The schedule's own reconciliation reports it.
        }
    }

    private List<ResourceKey> withTarget(String target) {
        return byTarget.get(target, MAX_NAMED_RIVALS).stream().map(StoredObject::key).toList();
    }

    private static String targetOf(StoredObject object) {
        return indexKey(
                object.key().type(), object.key().namespace(), ScaleTarget.of(object.content()));
    }

    private static String indexKey(ResourceType type, Namespace namespace, ScaleTarget target) {
        return type + " " + namespace + " " + target.identity();
    }

    private Optional<StoredObject> find(ResourceKey key) {
        return ports.store().getLocal(key).filter(AutoscalingLoop::isLive);
    }

    private static boolean isLive(StoredObject object) {
        return !ObjectFields.isTerminating(object.content());
    }
}
