package dev.portolan.api.kube.discovery;

import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.ViewKinds;
import dev.portolan.model.resource.ResourceType;

import java.util.List;

/** The verbs that API discovery advertises for resources. */
final class DiscoveryVerbs {
    private static final List<String> RESOURCE_VERBS =
            List.of(
                    "create",
                    "delete",
                    "deletecollection",
                    "get",
                    "list",
                    "patch",
                    "update",
                    "watch");

    private DiscoveryVerbs() {}

    static List<String> of(ServedKind kind) {
        if (kind.isReview()) {
            return List.of("create");
        }
        if (kind.origin() == ServedKind.Origin.VIEW) {
            return kind.group().equals(ViewKinds.METRICS_GROUP)
                    ? List.of("get", "list")
                    : List.of("get", "list", "watch");
        }
        return kind.type().equals(ResourceType.NAMESPACES)
                ? RESOURCE_VERBS.stream().filter(verb -> !verb.equals("deletecollection")).toList()
                : RESOURCE_VERBS;
    }
}
