package dev.portolan.api.kube.discovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;

import java.util.List;

/**
 * The renderer of unaggregated discovery, with one document per group and version. Older clients
 * use it, and so do clients that need only one group.
 */
final class LegacyDiscovery {
    private LegacyDiscovery() {}

    /** Renders {@code /api}. */
    static ObjectNode coreVersions(KindRegistry kinds) {
        ObjectNode document = ResponseJson.newObject().put("kind", "APIVersions");
        kinds.versions("").forEach(document.putArray("versions")::add);
        document.putArray("serverAddressByClientCIDRs");
        return document;
    }

    /** Renders {@code /apis}. */
    static ObjectNode groups(KindRegistry kinds) {
        ObjectNode document =
                ResponseJson.newObject().put("kind", "APIGroupList").put("apiVersion", "v1");
        ArrayNode groups = document.putArray("groups");
        kinds.groups().stream()
                .filter(group -> !group.isEmpty())
                .forEach(group -> groups.add(groupEntry(kinds, group)));
        return document;
    }

    /** Renders {@code /apis/GROUP}. */
    static ObjectNode group(KindRegistry kinds, String group) {
        ObjectNode document =
                ResponseJson.newObject().put("kind", "APIGroup").put("apiVersion", "v1");
        document.setAll(groupEntry(kinds, group));
        return document;
    }

    /** Renders {@code /apis/GROUP/VERSION} or {@code /api/v1}. */
    static ObjectNode resources(KindRegistry kinds, String group, String version) {
        ObjectNode document =
                ResponseJson.newObject().put("kind", "APIResourceList").put("apiVersion", "v1");
        document.put("groupVersion", group.isEmpty() ? version : group + "/" + version);
        ArrayNode resources = document.putArray("resources");
        for (ServedKind kind : kinds.kinds(group, version)) {
            ObjectNode resource =
                    addResource(
                            resources, kind.plural(), kind, kind.kind(), DiscoveryVerbs.of(kind));
            resource.put("singularName", kind.names().singular());
            ResponseJson.putUnlessEmpty(resource, "shortNames", kind.names().shortNames());
            ResponseJson.putUnlessEmpty(resource, "categories", kind.names().categories());
            for (Subresource subresource : Subresource.of(kind, kinds)) {
                ObjectNode entry =
                        addResource(
                                resources,
                                kind.plural() + "/" + subresource.name(),
                                kind,
                                subresource.kind(),
                                subresource.verbs());
                if (!subresource.group().equals(group)) {
                    entry.put("group", subresource.group()).put("version", subresource.version());
                }
            }
        }
        return document;
    }

    private static ObjectNode addResource(
            ArrayNode resources,
            String name,
            ServedKind kind,
            String objectKind,
            List<String> verbs) {
        ObjectNode resource =
                resources
                        .addObject()
                        .put("name", name)
                        .put("singularName", "")
                        .put("namespaced", kind.namespaced())
                        .put("kind", objectKind);
        verbs.forEach(resource.putArray("verbs")::add);
        return resource;
    }

    private static ObjectNode groupEntry(KindRegistry kinds, String group) {
        ObjectNode entry = ResponseJson.newObject().put("name", group);
        ArrayNode versions = entry.putArray("versions");
        for (String version : kinds.versions(group)) {
            versions.add(versionEntry(group, version));
        }
        entry.set("preferredVersion", versionEntry(group, kinds.versions(group).getFirst()));
        return entry;
    }

    private static ObjectNode versionEntry(String group, String version) {
        return ResponseJson.newObject()
                .put("groupVersion", group + "/" + version)
                .put("version", version);
    }
}
