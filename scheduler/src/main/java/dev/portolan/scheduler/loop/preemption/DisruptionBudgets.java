package dev.portolan.scheduler.loop.preemption;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.DisruptionBudget;
import dev.portolan.scheduler.loop.cache.ClusterCache;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Evaluates the PodDisruptionBudgets that preemption tries to respect. A budget applies to the sum
 * of a workload's replicas in all member clusters. As in Kubernetes, a missing or malformed
 * selector selects no pods. A malformed amount allows no disruption. An instance is valid for one
 * search.
 */
final class DisruptionBudgets {

    private final ClusterCache cache;
    private final Map<Namespace, List<DisruptionBudget>> byNamespace = new HashMap<>();

    DisruptionBudgets(ClusterCache cache) {
        this.cache = cache;
    }

    /**
     * Returns the number of replicas that a placement may lose under all budgets that select its
     * pods.
     */
    int disruptionsAllowed(Placement placement, Document template) {
        int placed = ClusterReplicas.total(placement.spec().clusters());
        Map<String, String> labels;
        try {
            labels = cache.workloadReader().pods(template).labels();
        } catch (DocumentException e) {
            return 0; // The workload's SetAside event reports the failed expression.
        }
        long allowed = placed;
        for (DisruptionBudget budget :
                byNamespace.computeIfAbsent(placement.namespace(), this::budgetsIn)) {
            if (budget.selects(labels)) {
                try {
                    allowed =
                            Math.min(
                                    allowed,
                                    placed
                                            - budget.desiredHealthy(
                                                    Math.max(placed, placement.spec().replicas())));
                } catch (NumberFormatException e) {
                    return 0;
                }
            }
        }
        return Math.clamp(allowed, 0, placed);
    }

    private List<DisruptionBudget> budgetsIn(Namespace namespace) {
        return ObjectFields.readable(
                        cache.list(ResourceType.DISRUPTION_BUDGETS, namespace),
                        DisruptionBudget::read)
                .toList();
    }
}
