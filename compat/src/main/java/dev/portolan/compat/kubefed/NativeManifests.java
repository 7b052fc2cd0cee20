package dev.portolan.compat.kubefed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.SizeLimit;

import java.util.List;

/** The parts that all translated manifests share. */
final class NativeManifests {
    static final String PORTOLAN_VERSION = ResourceType.PORTOLAN_GROUP + "/v1alpha1";

    private NativeManifests() {}

    /** Returns a cluster affinity that allows one member. */
    static ObjectNode only(String cluster) {
        ObjectNode affinity = Json.mapper().createObjectNode();
        affinity.putArray("clusterNames").add(cluster);
        return affinity;
    }

    /** Returns true if a member can have the name, and otherwise adds a problem. */
    static boolean checkMemberName(String name, String field, List<Translation.Problem> problems) {
        try {
            var _ = new ClusterName(name);
            return true;
        } catch (IllegalArgumentException e) {
            problems.add(
                    Translation.Problem.ignored(field, "matches no member: " + e.getMessage()));
            return false;
        }
    }

    /**
     * Returns the elements of an optional list.
     *
     * @throws DocumentException if the value has another type, or too many elements
     */
    static List<JsonNode> items(JsonNode list, String field, int max) {
        if (!list.isArray() && !list.isMissingNode() && !list.isNull()) {
            throw new DocumentException(field, "must be a list");
        }
        SizeLimit.require(field, list.size(), max, "entries");
        return list.valueStream().toList();
    }
}
