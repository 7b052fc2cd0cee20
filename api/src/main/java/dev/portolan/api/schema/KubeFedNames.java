package dev.portolan.api.schema;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

/** The API groups, types and well-known names of KubeFed v2. */
public final class KubeFedNames {
    /** The group of all {@code Federated*} kinds. */
    public static final String TYPES_GROUP = "types.kubefed.io";

    public static final String CORE_GROUP = "core.kubefed.io";

    public static final ResourceType CLUSTERS = new ResourceType(CORE_GROUP, "kubefedclusters");
    public static final ResourceType CONFIGS = new ResourceType(CORE_GROUP, "kubefedconfigs");
    public static final ResourceType TYPE_CONFIGS =
            new ResourceType(CORE_GROUP, "federatedtypeconfigs");
    public static final ResourceType PREFERENCES =
            new ResourceType("scheduling.kubefed.io", "replicaschedulingpreferences");
    public static final ResourceType FEDERATED_NAMESPACES =
            new ResourceType(TYPES_GROUP, "federatednamespaces");

    /** The namespace of KubeFed's control plane. */
    public static final Namespace SYSTEM_NAMESPACE = Namespace.KUBEFED;

    /** Keeps the copies in the members after a deletion if set to {@code "true"}. */
    public static final String ORPHAN_ANNOTATION = "kubefed.io/orphan";

    private KubeFedNames() {}

    /** Returns true for the API groups of KubeFed. */
    public static boolean isGroup(String group) {
        return group.endsWith(".kubefed.io");
    }
}
