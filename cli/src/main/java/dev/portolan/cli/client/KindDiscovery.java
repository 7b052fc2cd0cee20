package dev.portolan.cli.client;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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

    /** A served kind, such as {@code Deployment}. */
    public record Kind(String name, boolean isNamespaced) {}

    /**
     * Resolves a kind as kubectl does: by its name, plural or short name in any case, optionally
     * followed by {@code .GROUP} or {@code .VERSION.GROUP}. The first group that has it wins.
     */
    public Optional<Kind> resolve(String argument) {
        String[] parts = argument.toLowerCase(Locale.ROOT).split("\\.", 2);
        if (parts.length == 1) {
            Optional<Kind> core = findIn("v1", parts[0]);
            if (core.isPresent()) {
                return core;
            }
        }
        for (JsonNode group : client.find("/apis").orElse(Document.empty()).items("groups")) {
            String name = group.path("name").asText();
            for (JsonNode version : group.path("versions")) {
                if (parts.length == 1
                        || parts[1].equals(name)
                        || parts[1].equals(version.path("version").asText() + "." + name)) {
                    Optional<Kind> found = findIn(version.path("groupVersion").asText(), parts[0]);
                    if (found.isPresent()) {
                        return found;
                    }
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Kind> findIn(String apiVersion, String word) {
        return resourcesOf(apiVersion)
                .filter(resource ->
                        Stream.concat(
                                        Stream.of("kind", "name", "singularName")
                                                .map(resource::path),
                                        resource.path("shortNames").valueStream())
                                .anyMatch(name -> name.asText().equalsIgnoreCase(word)))
                .findFirst()
                .map(resource ->
                        new Kind(
                                resource.path("kind").asText(),
                                resource.path("namespaced").asBoolean()));
    }

    /** Returns the API path of the collection that holds a manifest. */
    public static String collectionPath(Document manifest, ResourceKey key) {
        String version = manifest.apiVersion().substring(manifest.apiVersion().indexOf('/') + 1);
        return ControlClient.path(key.type(), version, key.namespace(), "");
    }

    private Optional<JsonNode> discover(Document manifest) {
        return resourcesOf(manifest.apiVersion())
                .filter(resource -> resource.path("kind").asText().equals(manifest.kind()))
                .findFirst();
    }

    /** Returns the resources of an API version, without subresources. */
    private Stream<JsonNode> resourcesOf(String apiVersion) {
        String root = (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion;
        return client.find(root).orElse(Document.empty()).items("resources").stream()
                .filter(resource -> !resource.path("name").asText().contains("/"));
    }
}
