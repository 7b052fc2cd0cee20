package dev.portolan.autoscaling;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.autoscale.ScaleClient;
import dev.portolan.model.autoscale.ScaleTarget;
import dev.portolan.model.autoscale.ScalingSchedule;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One period of autoscaling: it reads the members' usage once, reconciles every schedule and
 * autoscaler, and writes the changed statuses in batches. Each namespace has a thread of its own.
 */
final class AutoscalingPass {

    /** Bounds the message of an ambiguous target. */
    private static final int MAX_NAMED_RIVALS = 5;

    private final AutoscalingLoop.Ports ports;
    private final Map<String, AutoscalerReconciler> reconcilers;
    private final SkippedObjectReporter skipped;
    private final Collection<Write> statuses = new ConcurrentLinkedQueue<>();

    /**
     * @param reconcilers the reconciler of each autoscaler by UID, which the pass updates;
     *     thread-safe
     */
    AutoscalingPass(
            AutoscalingLoop.Ports ports,
            Map<String, AutoscalerReconciler> reconcilers,
            SkippedObjectReporter skipped) {
        this.ports = ports;
        this.reconcilers = reconcilers;
        this.skipped = skipped;
    }

    /**
     * Returns the writes of the statuses.
     *
     * @param period the time after the usage is read in which the pass may start to change counts
     */
    List<Write> run(Term term, Duration period) throws InterruptedException {
        List<StoredObject> autoscalers = list(ResourceType.AUTOSCALERS);
        reconcilers
                .keySet()
                .retainAll(
                        autoscalers.stream()
                                .map(object -> object.content().uid())
                                .collect(Collectors.toSet()));
        Map<Namespace, List<StoredObject>> byNamespace =
                Stream.concat(list(ResourceType.SCALING_SCHEDULES).stream(), autoscalers.stream())
                        .collect(Collectors.groupingBy(object -> object.key().namespace()));
        if (byNamespace.isEmpty()) {
            return List.of();
        }
        FleetUsage fleet =
                FleetUsage.read(
                        autoscalers.isEmpty() ? Map.of() : ports.members().get(),
                        measuredTargets(autoscalers),
                        ports.metrics());
        Instant now = ports.clock().instant();
        var writer = new ScaleWriter(ports, term, now.plus(period));
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            byNamespace
                    .values()
                    .forEach(objects ->
                            executor.execute(
                                    () -> reconcileNamespace(objects, fleet, writer, now)));
        }
        return writer.isLeader() ? List.copyOf(statuses) : List.of();
    }

    private List<StoredObject> list(ResourceType type) {
        return ports.store().list(type, Namespace.NONE, ReadConsistency.LOCAL).items().stream()
                .filter(object -> !object.content().has("metadata", "deletionTimestamp"))
                .toList();
    }

    private List<ResourceKey> measuredTargets(List<StoredObject> autoscalers) {
        List<ResourceKey> targets = new ArrayList<>();
        for (StoredObject autoscaler : autoscalers) {
            try {
                if (Autoscaler.isFederated(autoscaler)) {
                    targets.add(
                            ports.scales()
                                    .get(
                                            autoscaler.key().namespace(),
                                            ScaleTarget.of(autoscaler.content()))
                                    .object()
                                    .key());
                }
            } catch (ScaleClient.ScaleException e) {
                // The autoscaler's condition reports it.
            }
        }
        return targets;
    }

    /** Schedules come first in the list, so an autoscaler sees the rules that raise its bounds. */
    private void reconcileNamespace(
            List<StoredObject> objects, FleetUsage fleet, ScaleWriter writer, Instant now) {
        Map<String, List<String>> byTarget = new HashMap<>();
        for (StoredObject object : objects) {
            List<String> names =
                    byTarget.computeIfAbsent(kindAndTarget(object), _ -> new ArrayList<>());
            if (names.size() < MAX_NAMED_RIVALS) {
                names.add(object.key().namespace() + "/" + object.key().name());
            }
        }
        Map<String, List<ScalingSchedule.Rule>> scheduled = new HashMap<>();
        for (StoredObject object : objects) {
            List<String> sameTarget = byTarget.getOrDefault(kindAndTarget(object), List.of());
            try {
                if (object.key().type().equals(ResourceType.SCALING_SCHEDULES)) {
                    ScheduleReconciler.Result result =
                            new ScheduleReconciler(ports, writer, now)
                                    .reconcile(object, sameTarget);
                    scheduled.put(ScaleTarget.of(object.content()).identity(), result.active());
                    result.status().ifPresent(status -> addStatus(object, status));
                } else {
                    List<ScalingSchedule.Rule> rules =
                            scheduled.getOrDefault(
                                    ScaleTarget.autoscaler(object.key().name()).identity(),
                                    List.of());
                    reconcilers
                            .computeIfAbsent(
                                    object.content().uid(),
                                    _ -> new AutoscalerReconciler(ports, now))
                            .reconcile(
                                    new AutoscalerReconciler.Input(
                                            object, sameTarget, rules, fleet, writer, now))
                            .ifPresent(status -> addStatus(object, status));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } catch (RuntimeException e) {
                skipped.report(object, e);
            }
        }
    }

    private static String kindAndTarget(StoredObject object) {
        return object.key().type() + " " + ScaleTarget.of(object.content()).identity();
    }

    private void addStatus(StoredObject object, ObjectNode status) {
        statuses.add(
                Write.update(
                        object.key(),
                        object.content().edit(root -> root.set("status", status)),
                        object.revision()));
    }
}
