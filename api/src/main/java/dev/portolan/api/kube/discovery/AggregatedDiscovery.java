package dev.portolan.api.kube.discovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;

/**
 * The renderer of aggregated discovery ({@code APIGroupDiscoveryList}), which lists all resources
 * in two documents: one for the core group and one for the others.
 *
 * @see <a
 *     href="https://github.com/kubernetes/enhancements/tree/master/keps/sig-api-machinery/3352-aggregated-discovery">KEP-3352</a>
 */
final class AggregatedDiscovery {
    private AggregatedDiscovery() {}

    /**
     * Renders {@code /api} if {@code core} is true, otherwise {@code /apis}.
     *
     * @param version the discovery API version; {@code v2} and {@code v2beta1} have the same
     *     structure
     */
    static ObjectNode document(KindRegistry kinds, boolean core, String version) {
        ObjectNode document =
                ResponseJson.newTypedObject(
                        "apidiscovery.k8s.io/" + version, "APIGroupDiscoveryList");
        ArrayNode items = document.putArray("items");
        for (String group : kinds.groups()) {
            if (group.isEmpty() == core) {
                items.add(group(kinds, group));
            }
        }
        return document;
    }

    private static ObjectNode group(KindRegistry kinds, String group) {
        ObjectNode item = ResponseJson.newObject();
        ObjectNode metadata = item.putObject("metadata");
        ResponseJson.putUnlessEmpty(metadata, "name", group);
        metadata.putNull("creationTimestamp");
        ArrayNode versions = item.putArray("versions");
        for (String version : kinds.versions(group)) {
            ObjectNode entry = versions.addObject().put("version", version);
            ArrayNode resources = entry.putArray("resources");
            kinds.kinds(group, version).forEach(kind -> resources.add(resource(kind, kinds)));
            entry.put("freshness", "Current");
        }
        return item;
    }

    private static ObjectNode resource(ServedKind kind, KindRegistry kinds) {
        ObjectNode resource = ResponseJson.newObject().put("resource", kind.plural());
        resource.set("responseKind", responseKind(kind.group(), kind.version(), kind.kind()));
        resource.put("scope", kind.namespaced() ? "Namespaced" : "Cluster");
        resource.put("singularResource", kind.names().singular());
        DiscoveryVerbs.of(kind).forEach(resource.putArray("verbs")::add);
        ResponseJson.putUnlessEmpty(resource, "shortNames", kind.names().shortNames());
        ResponseJson.putUnlessEmpty(resource, "categories", kind.names().categories());
        for (Subresource subresource : Subresource.of(kind, kinds)) {
            ObjectNode entry =
                    resource.withArrayProperty("subresources")
                            .addObject()
                            .put("subresource", subresource.name());
            entry.set(
                    "responseKind",
                    responseKind(subresource.group(), subresource.version(), subresource.kind()));
            subresource.verbs().forEach(entry.putArray("verbs")::add);
        }
        return resource;
    }

    private static ObjectNode responseKind(String group, String version, String kind) {
        return ResponseJson.newObject()
                .put("group", group)
                .put("version", version)
                .put("kind", kind);
    }
}
