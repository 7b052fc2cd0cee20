package dev.portolan.model.workload;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;

import java.util.Map;
import java.util.Optional;

/**
 * The spec of a PodDisruptionBudget. As in Kubernetes, a missing selector selects no pods.
 *
 * @param minAvailable a number, a percentage, or empty; so is {@code maxUnavailable}
 */
public record DisruptionBudget(
        Optional<LabelSelector> selector, String minAvailable, String maxUnavailable) {
    /**
     * Annotation of a copy: the Unix time, in seconds, at which its member last refused an eviction
     * through Portolan.
     */
    public static final String EVICTION_REQUESTED = "portolan.dev/eviction-requested";

    private static final int PERCENT = 100;

    /**
     * @throws dev.portolan.model.resource.DocumentException if the selector is malformed
     */
    public static DisruptionBudget read(Document budget) {
        return new DisruptionBudget(
                budget.at("spec", "selector").isObject()
                        ? Optional.of(budget.read(LabelSelector.class, "spec", "selector"))
                        : Optional.empty(),
                budget.at("spec", "minAvailable").asText(""),
                budget.at("spec", "maxUnavailable").asText(""));
    }

    public boolean selects(Map<String, String> podLabels) {
        return selector.filter(found -> found.matches(podLabels)).isPresent();
    }

    public boolean hasAmount() {
        return !minAvailable.isEmpty() || !maxUnavailable.isEmpty();
    }

    /** Returns true if the pods that must stay depend on the scale of their workloads. */
    public boolean isRelative() {
        return !maxUnavailable.isEmpty() || minAvailable.endsWith("%");
    }

    /**
     * Returns the number of pods that must stay healthy. Percentages round up.
     *
     * @throws NumberFormatException if the amount is malformed
     */
    public long desiredHealthy(long expectedPods) {
        if (!maxUnavailable.isEmpty()) {
            return Math.max(0, expectedPods - resolve(maxUnavailable, expectedPods));
        }
        return minAvailable.isEmpty() ? 1 : resolve(minAvailable, expectedPods);
    }

    private static long resolve(String amount, long total) {
        return amount.endsWith("%")
                ? Math.ceilDiv(
                        total * Integer.parseInt(amount.substring(0, amount.length() - 1)), PERCENT)
                : Integer.parseInt(amount);
    }
}
