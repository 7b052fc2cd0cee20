package dev.portolan.members.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceType;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The resources that a member cluster's API server serves, according to API discovery.
 *
 * @param resources in discovery order; a group's preferred version comes first. Those with longer
 *     names than a CRD can have are dropped
 * @param unavailableGroups the groups whose aggregated API server is down, so that their resources
 *     may be missing
 */
public record ApiCatalog(List<Resource> resources, Set<String> unavailableGroups) {
    public static final ApiCatalog EMPTY = new ApiCatalog(List.of(), Set.of());

    public ApiCatalog {
        resources = resources.stream().filter(Resource::hasValidLengths).toList();
        unavailableGroups = ImmutableCopy.of(unavailableGroups);
    }

    /**
     * The Accept header that requests aggregated discovery (KEP-3352), with plain JSON as the
     * fallback.
     */
    static final String AGGREGATED_ACCEPT_HEADER =
            "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,"
                    + "application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList,"
                    + "application/json";

    private static final int MAX_GROUP_LENGTH = 253;
    private static final int MAX_NAME_LENGTH = 63;

    /** A kind in one version of its group. */
    public record Resource(ResourceType type, String version, String kind, boolean namespaced) {
        public String apiVersion() {
            return type.group().isEmpty() ? version : type.group() + "/" + version;
        }

        /** One huge group or version in a document would be repeated for each of its resources. */
        private boolean hasValidLengths() {
            return type.group().length() <= MAX_GROUP_LENGTH
                    && Stream.of(version, kind, type.plural())
                            .allMatch(name -> name.length() <= MAX_NAME_LENGTH);
        }

        /** Sets apiVersion and kind, which list items lack. Takes ownership of {@code object}. */
        public Document withKind(ObjectNode object) {
            return Document.wrap(object.put("apiVersion", apiVersion()).put("kind", kind));
        }

        /** Returns the URL path of an object, or of the collection if {@code name} is empty. */
        public String path(String namespace, String name) {
            StringBuilder path =
                    new StringBuilder(type.group().isEmpty() ? "api/" : "apis/")
                            .append(apiVersion());
            if (namespaced && !namespace.isEmpty()) {
                path.append("/namespaces/").append(encode(namespace));
            }
            path.append('/').append(type.plural());
            return name.isEmpty()
                    ? path.toString()
                    : path.append('/').append(encode(name)).toString();
        }
    }

    /**
     * Percent-encodes a path segment or query value. Colons, common in RBAC names, are legal in
     * both.
     */
    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%3A", ":");
    }

    /** Parses an {@code APIResourceList}, skipping subresources. */
    public static List<Resource> read(Document list) {
        String groupVersion = list.text("groupVersion");
        int slash = groupVersion.indexOf('/');
        String group = slash < 0 ? "" : groupVersion.substring(0, slash);
        String version = groupVersion.substring(slash + 1);
        List<Resource> resources = new ArrayList<>();
        for (JsonNode item : list.items("resources")) {
            String plural = item.path("name").asText();
            if (!plural.contains("/")) {
                resources.add(
                        new Resource(
                                new ResourceType(group, plural),
                                version,
                                item.path("kind").asText(),
                                item.path("namespaced").asBoolean()));
            }
        }
        return resources;
    }

    /** Returns true if the response is an aggregated discovery document. */
    static boolean isAggregated(Document response) {
        return response.kind().equals("APIGroupDiscoveryList");
    }

    /** Parses an {@code APIGroupDiscoveryList}, skipping entries that have only subresources. */
    static List<Resource> readAggregated(Document list) {
        List<Resource> resources = new ArrayList<>();
        for (JsonNode group : list.items("items")) {
            String name = group.path("metadata").path("name").asText();
            for (JsonNode version : group.path("versions")) {
                for (JsonNode item : version.path("resources")) {
                    String kind = item.path("responseKind").path("kind").asText();
                    if (!kind.isEmpty()) {
                        resources.add(
                                new Resource(
                                        new ResourceType(name, item.path("resource").asText()),
                                        version.path("version").asText(),
                                        kind,
                                        item.path("scope").asText().equals("Namespaced")));
                    }
                }
            }
        }
        return resources;
    }

    /** Returns the preferred version of a resource type. */
    public Optional<Resource> find(ResourceType type) {
        return resources.stream().filter(resource -> resource.type().equals(type)).findFirst();
    }

    /** Returns the resource that serves objects of this apiVersion and kind. */
    public Optional<Resource> find(String apiVersion, String kind) {
        return resources.stream()
                .filter(resource ->
                        resource.kind().equals(kind) && resource.apiVersion().equals(apiVersion))
                .findFirst();
    }

    /** Returns all kinds, as {@code group/version/Kind} ({@code v1/Kind} for the core group). */
    public Set<String> kinds() {
        Set<String> kinds = new TreeSet<>();
        resources.forEach(resource -> kinds.add(resource.apiVersion() + "/" + resource.kind()));
        return kinds;
    }

    /** Returns the preferred version of every resource type. */
    public Map<ResourceType, Resource> preferredVersions() {
        Map<ResourceType, Resource> byType = new LinkedHashMap<>();
        resources.forEach(resource -> byType.putIfAbsent(resource.type(), resource));
        return new HashMap<>(byType);
    }
}
