package dev.portolan.model.object;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

/** Creates the tree of a new object, with its type and name. The caller adds the other fields. */
public final class ObjectSkeleton {
    private ObjectSkeleton() {}

    public static ObjectNode of(String apiVersion, String kind, ResourceKey key) {
        return of(apiVersion, kind, key.namespace(), key.name());
    }

    /** Omits {@code metadata.namespace} for {@link Namespace#NONE}. */
    public static ObjectNode of(String apiVersion, String kind, Namespace namespace, String name) {
        ObjectNode root =
                Json.mapper().createObjectNode().put("apiVersion", apiVersion).put("kind", kind);
        ObjectNode metadata = root.putObject("metadata").put("name", name);
        if (!namespace.isNone()) {
            metadata.put("namespace", namespace.name());
        }
        return root;
    }
}
