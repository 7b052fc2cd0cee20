package dev.portolan.api.admission;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.RecoveryOperation;

import java.util.Map;

/**
 * An admission check that caps the number of objects per namespace, for kinds that the leader
 * processes on every reconciliation pass.
 */
final class ObjectCountLimit implements AdmissionCheck {
    private static final Map<ResourceType, Integer> MAX_PER_NAMESPACE =
            Map.of(
                    ResourceType.PLACEMENT_POLICIES,
                    1_000,
                    ResourceType.SCALING_SCHEDULES,
                    1_000,
                    ResourceType.OVERRIDE_POLICIES,
                    1_000,
                    ResourceType.CLUSTER_OVERRIDE_POLICIES,
                    1_000,
                    ResourceType.PLACEMENT_QUOTAS,
                    32,
                    ResourceType.PROTECTED_APPLICATIONS,
                    100,
                    ResourceType.RECOVERY_OPERATIONS,
                    1_000,
                    ResourceType.CUSTOM_RESOURCE_DEFINITIONS,
                    2_000);

    @Override
    public Review review(Input input) {
        ResourceType type = input.kind().type();
        Integer max = MAX_PER_NAMESPACE.get(type);
        if (max == null || input.oldObject().isPresent() || competitors(input, type) < max) {
            return Review.ALLOWED;
        }
        if (!input.kind().namespaced()) {
            return Review.forbidden(
                    "metadata.name",
                    "a cluster holds at most %d %s; delete one first"
                            .formatted(max, type.plural()));
        }
        return Review.forbidden(
                "metadata.namespace",
                "a namespace holds at most %d %s; delete one or use another namespace"
                        .formatted(max, type.plural()));
    }

    /** A failover competes only with those that are still open. */
    private static long competitors(Input input, ResourceType type) {
        return RecoveryOperation.isOpenFailover(type, input.object())
                ? input.inNamespace(type).stream()
                        .filter(other -> RecoveryOperation.isOpenFailover(type, other))
                        .count()
                : input.inNamespace(type).size();
    }
}
