package dev.portolan.api.admission.match;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.util.Map;
import java.util.Optional;

/** The cluster state that admission reads, from this node's copy of the store. Thread-safe. */
public record AdmissionContext(ResourceStore store, KindLookup kinds, RbacAuthorizer authorizer) {
    /** Returns the served form of a stored object. */
    public static ObjectNode served(ServedKind kind, StoredObject stored) {
        ObjectNode object = VersionConversion.served(kind, stored).render().mutableCopy();
        KindDefaults.addTo(kind, object);
        return object.put("apiVersion", kind.apiVersion());
    }

    /**
     * Reads an object. A miss is confirmed by a linearizable read, because it may deny a request.
     */
    public Optional<StoredObject> find(ResourceKey key) {
        return store.getLocal(key).or(() -> store.get(key, ReadConsistency.LINEARIZABLE));
    }

    /**
     * Returns the Namespace that contains the request's object, or a null node if there is none.
     */
    JsonNode namespaceOf(AdmissionRequest request) {
        if (request.key().namespace().isNone()) {
            return NullNode.getInstance();
        }
        return served(
                kinds.byType(ResourceType.NAMESPACES).orElseThrow(),
                namespace(request.key().namespace()));
    }

    public Map<String, String> labelsOf(Namespace namespace) {
        return namespace(namespace).content().labels();
    }

    /**
     * A member's pod can be in a namespace that does not exist here. That one has only its name.
     */
    private StoredObject namespace(Namespace namespace) {
        ResourceKey key = ResourceKey.of(ResourceType.NAMESPACES, namespace.name());
        return find(key).orElseGet(() -> placeholder(key));
    }

    private static StoredObject placeholder(ResourceKey key) {
        ObjectNode root = Json.mapper().createObjectNode();
        root.putObject("metadata")
                .put("name", key.name())
                .putObject("labels")
                .put("kubernetes.io/metadata.name", key.name());
        return StoredObject.derived(key, Revision.ZERO, Document.wrap(root));
    }
}
