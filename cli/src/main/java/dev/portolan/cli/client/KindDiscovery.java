package dev.portolan.cli.client;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A cache of the control cluster's API discovery. Not thread-safe. */
public final class KindDiscovery {
    private final ControlClient client;
    private final Map<String, Optional<JsonNode>> resourcesByKind = new HashMap<>();

    public KindDiscovery(ControlClient client) {
        this.client = client;
    }

    /**
     * Returns the key under which a manifest is stored; empty if its kind is not served.
     *
     * @param namespace the namespace of a namespaced object that names none
     */
    public Optional<ResourceKey> keyOf(Document manifest, Namespace namespace) {
        return resourcesByKind
                .computeIfAbsent(
                        manifest.apiVersion() + " " + manifest.kind(), _ -> discover(manifest))
                .map(resource ->
                        new ResourceKey(
                                new ResourceType(
                                        ResourceType.groupOf(manifest.apiVersion()),
                                        resource.path("name").asText()),
                                resource.path("namespaced").asBoolean()
                                        ? (manifest.namespace().isNone()
                                                ? namespace
                                                : manifest.namespace())
                                        : Namespace.NONE,
                                manifest.name()));
    }

    /** Returns the API path of the collection that holds a manifest. */
    public static String collectionPath(Document manifest, ResourceKey key) {
        String version = manifest.apiVersion().substring(manifest.apiVersion().indexOf('/') + 1);
        return ControlClient.path(key.type(), version, key.namespace(), "");
    }

    private Optional<JsonNode> discover(Document manifest) {
        String root =
                (manifest.apiVersion().contains("/") ? "/apis/" : "/api/") + manifest.apiVersion();
        return client.find(root).orElse(Document.empty()).items("resources").stream()
                .filter(resource ->
                        resource.path("kind").asText().equals(manifest.kind())
                                && !resource.path("name").asText().contains("/"))
                .findFirst();
    }
}
