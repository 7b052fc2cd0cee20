package dev.portolan.propagation.apply;

import dev.portolan.model.resource.ResourceType;

import java.util.Set;

/**
 * The dependency order of resource types. Objects are applied to a member cluster in this order and
 * deleted in reverse.
 */
public enum ApplyTier {
    FOUNDATIONS,
    CONFIGURATION,
    CLAIMS,
    SERVICES,
    WORKLOADS;

    private static final Set<String> FOUNDATION_PLURALS =
            Set.of(
                    "namespaces",
                    "customresourcedefinitions",
                    "storageclasses",
                    "csidrivers",
                    "runtimeclasses",
                    "volumeattributesclasses",
                    "deviceclasses",
                    "priorityclasses");

    public static ApplyTier of(ResourceType type) {
        if (FOUNDATION_PLURALS.contains(type.plural())) {
            return FOUNDATIONS;
        }
        if (type.equals(ResourceType.VOLUME_CLAIMS)) {
            return CLAIMS;
        }
        if (type.equals(ResourceType.SERVICES) || type.equals(ResourceType.NETWORK_POLICIES)) {
            return SERVICES;
        }
        if (type.group().isEmpty() || type.group().startsWith("rbac.")) {
            return CONFIGURATION;
        }
        return WORKLOADS;
    }
}
