package dev.portolan.model.template;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.rollout.RolloutSnapshot;
import dev.portolan.model.workload.DefaultServiceAccount;
import dev.portolan.model.workload.RolloutHistory;

import java.util.Set;

/**
 * Defines which stored objects a policy can propagate to member clusters, and which of those get a
 * warning if no policy selects them.
 */
public final class PlaceableObjects {
    private static final Set<String> EXCLUDED_GROUPS =
            Set.of(
                    ResourceType.PORTOLAN_GROUP,
                    ResourceType.INTERNAL_GROUP,
                    ResourceType.MCS_GROUP,
                    "coordination.k8s.io",
                    "events.k8s.io",
                    // The API server translates these into templates and policies.
                    "core.kubefed.io",
                    "scheduling.kubefed.io",
                    "types.kubefed.io");
    private static final Set<ResourceType> EXCLUDED_TYPES =
            Set.of(ResourceType.NODES, ResourceType.EVENTS, ResourceType.ENDPOINT_SLICES);

    /** Types whose objects need no policy of their own, so they get no event. */
    private static final Set<ResourceType> CONTROL_PLANE_TYPES =
            Set.of(
                    ResourceType.NAMESPACES,
                    ResourceType.SERVICE_ACCOUNTS,
                    ResourceType.CUSTOM_RESOURCE_DEFINITIONS);

    private static final ResourceKey SYSTEM_NAMESPACE_KEY =
            ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name());

    private PlaceableObjects() {}

    public static boolean canBePlaced(ResourceKey key) {
        return !EXCLUDED_GROUPS.contains(key.type().group())
                && !EXCLUDED_TYPES.contains(key.type())
                && !Namespace.WITH_CREDENTIALS.contains(key.namespace())
                && !key.equals(SYSTEM_NAMESPACE_KEY);
    }

    /**
     * Returns false for objects that matter only in the control cluster: records of past releases,
     * a blank default ServiceAccount, and an autoscaler of the federation.
     */
    public static boolean isTemplate(StoredObject object) {
        return !RolloutHistory.isEntry(object)
                && !isHelmRelease(object)
                && !Autoscaler.isFederated(object)
                && !RolloutSnapshot.isKey(object.key())
                && !DefaultServiceAccount.isBlank(object.key(), object.content());
    }

    private static boolean isHelmRelease(StoredObject object) {
        return object.key().type().equals(ResourceType.SECRETS)
                && object.content().text("type").equals("helm.sh/release.v1");
    }

    /** Returns true for the roles and bindings that every cluster creates for itself. */
    public static boolean isDefaultRole(Document object) {
        return object.has("metadata", "annotations", "rbac.authorization.kubernetes.io/autoupdate");
    }

    /**
     * Returns true for an RBAC or admission object that may be meant for the control cluster alone.
     * A chart's objects are not, and neither is a webhook behind a Service, which runs in the
     * members.
     */
    public static boolean isUsefulWithoutPolicy(StoredObject object) {
        String group = object.key().type().group();
        return (group.equals(ResourceType.ROLES.group())
                        || group.equals(ResourceType.ADMISSION_GROUP))
                && HelmMetadata.releaseOf(object.content()).isEmpty()
                && object.content().items("webhooks").stream()
                        .noneMatch(webhook -> webhook.path("clientConfig").has("service"));
    }

    public static boolean shouldWarnIfUnselected(ResourceKey key) {
        return canBePlaced(key) && !CONTROL_PLANE_TYPES.contains(key.type());
    }
}
