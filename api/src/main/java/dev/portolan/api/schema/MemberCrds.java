package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;

import java.util.List;

/**
 * The CustomResourceDefinitions that a member cluster needs for the MCS API (KEP-1645), the About
 * API (KEP-2149) and volume replication.
 */
public final class MemberCrds {
    private MemberCrds() {}

    /**
     * Returns the definitions of ClusterProperty, ServiceExport and ServiceImport in the form that
     * a kube-apiserver accepts: structural schemas without references, and printer columns with a
     * JSONPath.
     */
    public static List<Document> definitions() {
        return List.of(
                definition("clusterproperties"),
                definition("serviceexports"),
                definition("serviceimports"));
    }

    /** Returns the definitions that a member needs for volume replication and drills. */
    public static List<Document> volumeDefinitions() {
        return List.of(
                definition("volumegroups"),
                definition("volumedrills"),
                definition("retainedcopies"));
    }

    private static Document definition(String plural) {
        ObjectNode definition = BundledCrds.load(plural);
        for (JsonNode version : definition.at("/spec/versions")) {
            inlineReferences(version.path("schema"));
            for (JsonNode column : version.path("additionalPrinterColumns")) {
                ((ObjectNode) column).remove("function");
            }
        }
        return Document.wrap(definition);
    }

    /**
     * Replaces each {@code $ref} with its target. Sibling keywords, such as a description, override
     * the target's.
     */
    private static void inlineReferences(JsonNode node) {
        if (node instanceof ObjectNode schema && schema.has("$ref")) {
            JsonNode target = BundledCrds.rawDefinition(schema.remove("$ref").asText());
            target.properties()
                    .forEach(field -> schema.putIfAbsent(field.getKey(), field.getValue()));
        }
        node.forEach(MemberCrds::inlineReferences);
    }
}
