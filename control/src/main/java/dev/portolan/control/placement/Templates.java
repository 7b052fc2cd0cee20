package dev.portolan.control.placement;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.Set;

/**
 * Defines which stored objects a policy can propagate to member clusters, and which of those get a warning if no policy selects them.
 */
final class Templates {
    private static final Set<String> OWN_GROUPS =
            Set.of(
                    ResourceType.PORTOLAN_GROUP,
                    ResourceType.MCS_GROUP,
                    "coordination.k8s.io",
                    "events.k8s.io");
    private static final Set<ResourceType> NEVER =
            Set.of(
                    ResourceType.PODS,
                    ResourceType.NODES,
                    ResourceType.EVENTS,
                    ResourceType.ENDPOINT_SLICES);

    /**
 * API groups whose objects also take effect in the control cluster. They are useful without a policy, so they get no warning.
 */
    private static final Set<String> ACTING_GROUPS =
            Set.of(
                    "rbac.authorization.k8s.io",
                    "admissionregistration.k8s.io",
                    "apiextensions.k8s.io",
                    "apiregistration.k8s.io");

    private static final Set<ResourceType> ACTING =
            Set.of(ResourceType.NAMESPACES, ResourceType.SERVICE_ACCOUNTS);

    private static final ResourceKey OWN_NAMESPACE =
            ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name());

    private Templates() {}

    static boolean canBePlaced(ResourceKey key) {
        return !OWN_GROUPS.contains(key.type().group())
                && !NEVER.contains(key.type())
                && !key.namespace().equals(Namespace.SYSTEM)
                && !key.equals(OWN_NAMESPACE);
    }

    static boolean isMissedWhenNotSelected(ResourceKey key) {
        return canBePlaced(key)
                && !ACTING_GROUPS.contains(key.type().group())
                && !ACTING.contains(key.type());
    }
}
