package dev.portolan.control.placement;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.LabelSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.Optional;

/**
 * Evaluates the PodDisruptionBudgets that limit preemption. A budget applies to the sum of a workload's replicas in all member clusters. A malformed budget allows no disruption.
 */
record Budgets(Mirror mirror, Workloads workloads) {
    private static final int PERCENT = 100;

/**
 * Returns the number of replicas that a placement may lose under all budgets that select its pods.
 */
    int of(Placement placement) {
        int placed = placement.spec().clusters().stream().mapToInt(ClusterReplicas::replicas).sum();
        int wanted = placement.spec().replicas();
        Optional<StoredObject> template = workloads.template(placement.key());
        if (template.isEmpty()) {
            return 0;
        }
        var labels = PodTemplate.of(template.get().content()).labels();
        int budget = placed;
        for (Document one : mirror.list(ResourceType.DISRUPTION_BUDGETS, placement.namespace())) {
            try {
                if (one.read(LabelSelector.class, "spec", "selector").matches(labels)) {
                    budget = Math.min(budget, allowed(one, placed, wanted));
                }
            } catch (DocumentException | NumberFormatException e) {
                return 0;
            }
        }
        return Math.max(0, budget);
    }

    private static int allowed(Document budget, int placed, int wanted) {
        JsonNode least = budget.at("spec", "minAvailable");
        JsonNode most = budget.at("spec", "maxUnavailable");
        return most.isMissingNode()
                ? placed - (least.isMissingNode() ? 1 : count(least, wanted))
                : count(most, wanted) - Math.max(0, wanted - placed);
    }

    /**
 * Resolves an absolute number, or a percentage of {@code total} rounded up.
 */
    private static int count(JsonNode value, int all) {
        String text = value.asText();
        return text.endsWith("%")
                ? Math.ceilDiv(
                        all * Integer.parseInt(text.substring(0, text.length() - 1)), PERCENT)
                : Integer.parseInt(text);
    }
}
