package dev.portolan.api.kube.discovery;

import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.ResourceType;

import java.util.List;

/**
 * The verbs that API discovery advertises for resources and subresources.
 */
final class Verbs {
    private static final List<String> OF_OBJECTS =
            List.of(
                    "create",
                    "delete",
                    "deletecollection",
                    "get",
                    "list",
                    "patch",
                    "update",
                    "watch");
    static final List<String> OF_PARTS = List.of("get", "patch", "update");

    private Verbs() {}

    static List<String> of(ServedKind kind) {
        return kind.type().equals(ResourceType.NAMESPACES)
                ? OF_OBJECTS.stream().filter(verb -> !verb.equals("deletecollection")).toList()
                : OF_OBJECTS;
    }
}
