package dev.portolan.model.object;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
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
        ObjectNode root = Json.object(apiVersion, kind);
        ObjectNode metadata = root.putObject("metadata").put("name", name);
        if (!namespace.isNone()) {
            metadata.put("namespace", namespace.name());
        }
        return root;
    }

    /** Appends an owner reference to an object, and returns the reference. */
    public static ObjectNode addOwner(ObjectNode root, Document owner) {
        ObjectNode reference = Json.object(owner.apiVersion(), owner.kind());
        root.withArray("/metadata/ownerReferences").add(reference);
        return reference.put("name", owner.name()).put("uid", owner.uid());
    }
}
