package dev.portolan.scheduler.loop.preemption;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.LabelSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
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
    private static final int PERCENT = 100;

    private record Budget(LabelSelector selector, Document object) {}

    private final ClusterCache cache;
    private final Map<Namespace, List<Budget>> byNamespace = new HashMap<>();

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
        for (Budget budget : byNamespace.computeIfAbsent(placement.namespace(), this::budgetsIn)) {
            if (budget.selector().matches(labels)) {
                try {
                    allowed =
                            Math.min(
                                    allowed,
                                    allowedBy(
                                            budget.object(), placed, placement.spec().replicas()));
                } catch (NumberFormatException e) {
                    return 0;
                }
            }
        }
        return Math.clamp(allowed, 0, placed);
    }

    private List<Budget> budgetsIn(Namespace namespace) {
        return cache.list(ResourceType.DISRUPTION_BUDGETS, namespace).stream()
                .filter(object -> object.at("spec", "selector").isObject())
                .flatMap(object -> ObjectFields.tryRead(object, DisruptionBudgets::parse).stream())
                .toList();
    }

    private static Budget parse(Document object) {
        return new Budget(object.read(LabelSelector.class, "spec", "selector"), object);
    }

    private static long allowedBy(Document budget, int placed, int desired) {
        JsonNode minAvailable = budget.at("spec", "minAvailable");
        JsonNode maxUnavailable = budget.at("spec", "maxUnavailable");
        return maxUnavailable.isMissingNode()
                ? placed
                        - (minAvailable.isMissingNode()
                                ? 1
                                : resolveIntOrPercent(minAvailable, desired))
                : resolveIntOrPercent(maxUnavailable, desired) - Math.max(0, desired - placed);
    }

    /** Resolves an absolute number, or a percentage of {@code total} rounded up. */
    private static long resolveIntOrPercent(JsonNode value, long total) {
        String text = value.asText();
        return text.endsWith("%")
                ? Math.ceilDiv(
                        total * Integer.parseInt(text.substring(0, text.length() - 1)), PERCENT)
                : Integer.parseInt(text);
    }
}
