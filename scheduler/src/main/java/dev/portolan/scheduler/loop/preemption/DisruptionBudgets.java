package dev.portolan.scheduler.loop.preemption;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.LabelSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.workload.PodTemplate;

import java.util.Optional;

/**
 * Evaluates the PodDisruptionBudgets that limit preemption. A budget applies to the sum of a
 * workload's replicas in all member clusters. A malformed budget allows no disruption.
 */
record DisruptionBudgets(ClusterCache cache, WorkloadCache workloads) {
    private static final int PERCENT = 100;

    /**
     * Returns the number of replicas that a placement may lose under all budgets that select its
     * pods.
     */
    int disruptionsAllowed(Placement placement) {
        int placed = placement.spec().clusters().stream().mapToInt(ClusterReplicas::replicas).sum();
        int desired = placement.spec().replicas();
        Optional<StoredObject> template = workloads.template(placement.key());
        if (template.isEmpty()) {
            return 0;
        }
        var labels = PodTemplate.of(template.get().content()).labels();
        int budget = placed;
        for (Document pdb : cache.list(ResourceType.DISRUPTION_BUDGETS, placement.namespace())) {
            try {
                if (pdb.read(LabelSelector.class, "spec", "selector").matches(labels)) {
                    budget = Math.min(budget, allowedBy(pdb, placed, desired));
                }
            } catch (DocumentException | NumberFormatException e) {
                return 0;
            }
        }
        return Math.max(0, budget);
    }

    private static int allowedBy(Document budget, int placed, int desired) {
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
    private static int resolveIntOrPercent(JsonNode value, int total) {
        String text = value.asText();
        return text.endsWith("%")
                ? Math.ceilDiv(
                        total * Integer.parseInt(text.substring(0, text.length() - 1)), PERCENT)
                : Integer.parseInt(text);
    }
}
