package dev.portolan.scheduler.loop.batch;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.model.workload.Workload;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * Orders the workloads of a batch for scheduling. Workloads with volumes come first and objects
 * without pods last. In between, a service's backends precede its callers, so that callers can be
 * placed near them; a call cycle is broken where the depth-first search enters it. Otherwise the
 * largest CPU request goes first, because it has the fewest options. Pure.
 */
public final class SchedulingOrder {
    private final Map<ResourceKey, Workload> batch = new LinkedHashMap<>();
    private final Map<ServiceRef, List<ResourceKey>> backendsByService = new HashMap<>();
    private final LinkedHashSet<ResourceKey> ordered = new LinkedHashSet<>();
    private final LinkedHashSet<ResourceKey> visited = new LinkedHashSet<>();

    private SchedulingOrder(Map<ResourceKey, Workload> batch) {
        batch.entrySet().stream()
                .sorted(
                        Comparator.comparingLong((Map.Entry<ResourceKey, Workload> entry) ->
                                        -totalMillicores(entry.getValue()))
                                .thenComparing(Map.Entry::getKey))
                .forEach(entry -> this.batch.put(entry.getKey(), entry.getValue()));
        this.batch.forEach((key, workload) ->
                workload.serves()
                        .forEach(service ->
                                backendsByService
                                        .computeIfAbsent(service, ref -> new ArrayList<>())
                                        .add(key)));
    }

    private static long totalMillicores(Workload workload) {
        return workload.request().cpu().value() * workload.replicas();
    }

    public static List<ResourceKey> of(Map<ResourceKey, Workload> batch) {
        return new SchedulingOrder(batch).order();
    }

    private List<ResourceKey> order() {
        batch.forEach((key, workload) -> {
            if (!workload.volumes().isEmpty()) {
                ordered.add(key);
                visited.add(key);
            }
        });
        batch.forEach((key, workload) -> {
            if (workload.request().pods() > 0) {
                visit(key, workload);
            }
        });
        ordered.addAll(batch.keySet());
        return List.copyOf(ordered);
    }

    private void visit(ResourceKey key, Workload workload) {
        if (!visited.add(key)) {
            return;
        }
        for (ServiceRef called : workload.calls()) {
            for (ResourceKey callee : backendsByService.getOrDefault(called, List.of())) {
                Workload calleeWorkload = batch.get(callee);
                if (calleeWorkload != null) {
                    visit(callee, calleeWorkload);
                }
            }
        }
        ordered.add(key);
    }
}
