package dev.portolan.api.kube.table;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.ResourceType;

/**
 * Defaults that clients depend on. They are added to responses, and neither stored nor propagated.
 */
final class ServedDefaults {
    private ServedDefaults() {}

    /**
     * Adds the update strategy, without which {@code kubectl rollout status} refuses a StatefulSet
     * or a DaemonSet.
     *
     * @param response a shallow copy; its children belong to the stored object and are not changed
     */
    static void addTo(ObjectNode response, ResourceType type) {
        if ((type.equals(ResourceType.STATEFUL_SETS) || type.equals(ResourceType.DAEMON_SETS))
                && response.get("spec") instanceof ObjectNode stored
                && !stored.path("updateStrategy").hasNonNull("type")) {
            ObjectNode spec = response.putObject("spec");
            spec.setAll(stored);
            ObjectNode strategy = spec.putObject("updateStrategy");
            if (stored.get("updateStrategy") instanceof ObjectNode authored) {
                strategy.setAll(authored);
            }
            strategy.put("type", "RollingUpdate");
        }
    }
}
